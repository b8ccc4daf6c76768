import { CallAbortedError, ConnectionFailedError, DeadlineExceededError } from '@toystore/contracts';
import { describeCallResponse, describeCall } from '../../recording/describe-call.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { type Network, refusalMs } from './network.js';

/** A request that expects a response, like one on an HTTP connection. */
export interface Call<T> {
  readonly from: VirtualProcess;
  readonly to: VirtualProcess;
  /** `METHOD /path`, for messages and the trace. */
  readonly what: string;
  /** The description of the request in a recording. Default: `what`. */
  readonly summary?: string | undefined;
  readonly deadlineMs: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * Whether the network may deliver the request twice. Default true. HTTP does not duplicate requests, but an
   * idempotent endpoint must tolerate it.
   */
  readonly mayRepeat?: boolean;
  /** The handler, which runs in the process `to`. An exception from it is a bug. */
  readonly serve: () => T | Promise<T>;
}

/**
 * Sends a call over the simulated network. Rejects with the errors of the real transports: connection refused,
 * connection broken, timeout or abort. If the request is duplicated, the second response is discarded.
 */
export function sendCall<T>(network: Network, call: Call<T>): Promise<T> {
  const { from, to, what, deadlineMs, signal } = call;
  const { world } = network;
  const [method = '', path = ''] = what.split(' ');
  const target = { method, path, receiver: to.name };
  // A killed process can still run until the end of its current event. Its calls have no effect and never settle.
  if (!from.isAlive) return new Promise<T>(() => undefined);
  if (signal?.aborted === true)
    return Promise.reject(new CallAbortedError(target, { definite: true, cause: signal.reason }));
  if (deadlineMs <= 0) return Promise.reject(new DeadlineExceededError(target, { deadlineMs, definite: true }));
  return new Promise<T>((resolve, reject) => {
    const onReceived = world.recorder?.send(from.name, to.name, describeCall(what, call.summary));
    let isOver = false;
    const incarnation = from.incarnation;
    const end = (finish: () => void): void => {
      if (isOver) return;
      isOver = true;
      cancelDeadline();
      stopListening();
      signal?.removeEventListener('abort', aborted);
      finish();
    };
    const breakOff = (definite: boolean, why: string): void =>
      void from.after(
        refusalMs,
        () => end(() => reject(new ConnectionFailedError(target, { definite, cause: new Error(why) }))),
        why,
      );
    const stopListening = network.onReset((link) => {
      if (link.from === from.name && link.to === to.name) breakOff(false, 'connection reset');
    });
    const aborted = (): void =>
      end(() => reject(new CallAbortedError(target, { definite: false, cause: signal?.reason })));
    const cancelDeadline = from.after(
      deadlineMs,
      () => end(() => reject(new DeadlineExceededError(target, { deadlineMs, definite: false }))),
      'deadline',
    );
    signal?.addEventListener('abort', aborted, { once: true });

    const backTo = (finish: () => void): void => {
      const delay = network.transmit(to, from.name);
      if (delay === undefined || from.incarnation !== incarnation) return;
      world.schedule(world.now + delay, `answer ${what}`, () => end(finish), from);
    };
    const fail = (definite: boolean, why: string): void =>
      backTo(() => reject(new ConnectionFailedError(target, { definite, cause: new Error(why) })));
    // A refused connection proves that nothing was sent, so it cannot occur together with the delivery of a duplicate.
    let [hasArrived, wasRefused] = [false, false];
    const arrive = (isDelivered: boolean): void => {
      if (wasRefused) return;
      if (!to.isAlive) {
        wasRefused = isDelivered && !hasArrived;
        if (isDelivered) fail(wasRefused, wasRefused ? 'connection refused' : 'connection reset');
        return;
      }
      hasArrived = true;
      world.schedule(world.now, `serve ${what} at ${to.name}`, () => serve(isDelivered), to);
      if (isDelivered) stopWatching = to.onKilled(() => fail(false, 'connection reset'));
    };
    let stopWatching: () => void = () => undefined;
    const serve = (isDelivered: boolean): void => {
      onReceived?.();
      const servedIn = to.incarnation;
      void Promise.resolve()
        .then(() => call.serve())
        .then(
          (response) => {
            if (!isDelivered || to.incarnation !== servedIn) return;
            stopWatching();
            if (isRecorded(path)) world.note(() => `${to.name} → ${from.name} ${what}: ${shortJson(response)}`);
            const responseReceived = world.recorder?.send(
              to.name,
              from.name,
              describeCallResponse(what, response, from.name),
            );
            backTo(() => {
              responseReceived?.();
              resolve(response);
            });
          },
          (error: unknown) => {
            if (to.incarnation !== servedIn) return;
            world.violate(
              'No Crash',
              `${to.name} failed at ${what}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
            );
          },
        );
    };

    if (network.isRefused(from.name, to.name)) return breakOff(true, 'connection refused');
    const delay = network.transmit(from, to.name);
    if (isRecorded(path)) world.note(() => `${from.name} → ${to.name} ${what}${delay === undefined ? ' (lost)' : ''}`);
    if (delay === undefined) return;
    world.schedule(world.now + delay, `arrive ${what}`, () => arrive(true));
    if (call.mayRepeat === false || !network.repeats()) return;
    const again = network.transmit(from, to.name);
    if (again !== undefined) world.schedule(world.now + again, `repeat ${what}`, () => arrive(false));
  });
}

/** Status polls are left out, because they would drown out the other messages. */
function isRecorded(path: string): boolean {
  return path !== '/leader/status';
}

function shortJson(response: unknown): string {
  const json = JSON.stringify(response, (name, value: unknown) =>
    name === 'headers' || name === 'body' ? undefined : value,
  );
  return (json ?? 'accepted').slice(0, 200);
}
