import { nextTick } from 'node:process';
import type { SharedLog } from '../../src/log-store/shared-log.js';
import type { Clock, Timer } from '../../src/primitives/clock.js';
import { ManualClock } from '../../src/testing/manual-clock.js';
import type { PeerReceiver, PeerTransport } from '../../src/wire/transport/peer-transport.js';
import { memoryEngine } from '../http/memory-engine.js';

/** Timers are rounded up to this, so that the machines share the steps of the clock. */
const resolutionMs = 10;

/** Waits only for promises, which is much quicker than turns of the real event loop. */
class QuickClock extends ManualClock {
  override settle(): Promise<void> {
    return new Promise((resolve) => nextTick(resolve));
  }
}

/** The clocks, the network and the log server of a group. A test injects a lasting fault by replacing a function. */
export class Machines {
  readonly clock: ManualClock = new QuickClock();
  /** The round trip of a call that `from` makes. `Infinity` drops it, but not the calls in the other direction. */
  callMs: (from: string, to: string) => number = () => 0;
  serverMs: (id: string, call: 'read' | 'commit') => number = () => 0;
  /** The duration of one turn of a member's event loop. */
  turnMs: (id: string) => number = () => 0;
  private readonly receivers = new Map<string, PeerReceiver>();
  private readonly log = memoryEngine().open('main');
  private readonly wakes = new Set<() => void>();

  clockOf(id: string): Clock {
    const { clock } = this;
    return {
      now: () => clock.now(),
      epochMs: () => clock.epochMs(),
      defer: (run) => void Promise.resolve().then(run),
      setTimer: (at, fire) => this.after(id, at - clock.now(), fire),
    };
  }

  /** Calls `fire` in the member's first turn after the delay. */
  after(id: string, ms: number, fire: () => void): Timer {
    if (ms === Infinity) return { cancel: () => undefined };
    const stepMs = Math.max(resolutionMs, this.turnMs(id));
    return this.clock.setTimer(Math.ceil((this.clock.now() + Math.max(1, ms)) / stepMs) * stepMs, fire);
  }

  /** Resolves to undefined after the timeout if the call is dropped, or if `serve` returns undefined. */
  call<T>(
    { from, to, timeoutMs }: { readonly from: string; readonly to: string; readonly timeoutMs: number },
    serve: () => T | undefined,
  ): Promise<T | undefined> {
    return new Promise((resolve) => {
      const ms = this.callMs(from, to) / 2;
      const timeout = this.after(from, timeoutMs, () => resolve(undefined));
      this.after(to, ms, () => {
        const response = serve();
        if (response === undefined) return;
        this.after(from, ms, () => {
          timeout.cancel();
          resolve(response);
        });
      });
    });
  }

  /** As with HTTP, a response travels on the connection of its request. */
  transportOf(id: string): PeerTransport {
    return {
      open: (receiver) => void this.receivers.set(id, receiver),
      send: ({ from, to, message }) => {
        const ms = message.kind.endsWith('Request') ? this.callMs(from, to) : this.callMs(to, from);
        this.after(to, ms / 2, () => this.receivers.get(to)?.message(from, message));
      },
      close: async () => void this.receivers.delete(id),
    };
  }

  logOf(id: string): SharedLog {
    const trip = <T>(call: 'read' | 'commit', serve: () => Promise<T>): Promise<T> =>
      new Promise((resolve) => {
        const ms = this.serverMs(id, call) / 2;
        const arrive = (): void => {
          const result = serve();
          if (call === 'commit') for (const wake of this.wakes) wake();
          this.after(id, ms, () => resolve(result));
        };
        if (ms === 0) arrive();
        else this.after('server', ms, arrive);
      });
    return {
      ...this.log,
      append: (...write) => trip('commit', () => this.log.append(...write)),
      read: (...range) => trip('read', () => this.log.read(...range)),
      follow: (wake) => {
        const notify = (): void => void this.after(id, this.serverMs(id, 'read') / 2, wake);
        this.wakes.add(notify);
        return () => this.wakes.delete(notify);
      },
    };
  }
}
