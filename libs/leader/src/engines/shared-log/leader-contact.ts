import type { CallerAuth } from '../../wire/signing/signature.js';
import { HttpMemberCalls } from '../../wire/calls/member-calls.js';
import type { Clock, Timer } from '../../primitives/clock.js';
import { type ProbeResult, probeProcess } from '../../wire/transport/process-probe.js';
import type { Claimant } from './log-record.js';

export interface LeaderContactOptions {
  readonly group: string;
  readonly auth: CallerAuth;
  readonly clock: Clock;
  readonly probe?: (url: string) => Promise<ProbeResult>;
  /** Called when the leader's process has ended. It may be called more than once for the same leader. */
  readonly gone: (leader: string) => void;
  /** Called when the leader responds at its URL (`isGone` is false), and when its process has exited (true). */
  readonly sighted?: ((bootId: string, found: { readonly isGone: boolean }) => void) | undefined;
}

/**
 * The interval between status requests. It is shorter than the usual five seconds after which servers close idle
 * connections.
 */
const probeEveryMs = 2000;
/** A late response still counts, and a crash is detected by the closed connection, so a short timeout gains nothing. */
const responseTimeoutMs = 5000;

/**
 * Keeps a connection to the leader's process, to detect a crash long before the lease expires. The connection closes
 * immediately when that process is killed. If its port then refuses connections, the leader is gone. For a leader that
 * has never responded at its URL, because it does not listen or has another address, only the lease applies.
 *
 * Status requests are sent over the connection, because a Node.js server that is shutting down waits for connections
 * that have never sent a request.
 */
export class LeaderContact {
  private readonly calls: HttpMemberCalls;
  /** The leader that is being monitored for a crash. */
  leader: Claimant | undefined;
  private hasResponded = false;
  private timer: Timer | undefined;

  constructor(private readonly options: LeaderContactOptions) {
    this.calls = new HttpMemberCalls(options.group, options.auth, undefined, undefined, () => void this.suspect());
  }

  /** @param leader - The process to monitor, or undefined if there is no leader or this process is the leader. */
  follow(leader: Claimant | undefined): void {
    if (leader?.bootId === this.leader?.bootId) return;
    this.timer?.cancel();
    this.leader = leader;
    this.hasResponded = false;
    if (leader !== undefined) void this.probe(leader);
  }

  async close(): Promise<void> {
    this.follow(undefined);
    await this.calls.close();
  }

  private async probe(leader: Claimant): Promise<void> {
    const reply = await this.calls.status(leader, responseTimeoutMs);
    if (leader !== this.leader) return;
    // Compare the boot id, because another process may respond at the leader's URL (such as a worker on the same port).
    // If that process exits, the leader may still be running.
    if (reply.kind === 'status' && reply.status.bootId === leader.bootId) {
      this.hasResponded = true;
      this.options.sighted?.(leader.bootId, { isGone: false });
    } else if (reply.kind === 'gone') void this.suspect();
    const { clock } = this.options;
    this.timer = clock.setTimer(clock.now() + probeEveryMs, () => void this.probe(leader));
  }

  private async suspect(): Promise<void> {
    const { leader } = this;
    if (leader === undefined || !this.hasResponded) return;
    const found = await (this.options.probe ?? probeProcess)(leader.url);
    if (found === 'gone') this.options.sighted?.(leader.bootId, { isGone: true });
    if (found === 'gone' && leader === this.leader) this.options.gone(leader.id);
  }
}
