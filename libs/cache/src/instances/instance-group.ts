import type { CallResponse, Call } from './messages.js';

/** The leader election and the transport that application instances need to keep their caches coherent. */
export interface InstanceGroup {
  /** Returns the leader that this instance knows of. The information may be long out of date. */
  leader(): { readonly term: number; readonly isSelf: boolean } | undefined;
  /** Resolves with a term in which this instance was the leader at some point after this method was called. */
  proveLeadership(): Promise<number>;
  /** Sends a call to the leader, which is another instance. The promise may never settle. */
  call(term: number, call: Call): Promise<CallResponse>;
  /** Closes the connection to the leader, so that the next call opens a new one. */
  hangUp(): void;
  /** Describes the delay of the server on which the election runs, with the measured time, while that server is slow. */
  slowness?(): string | undefined;
}

/**
 * Means that the leader's cache lacks the option `acrossInstances`, so it does not coordinate invalidations. Only a
 * response from the leader itself causes this error, never one that a proxy could have sent.
 */
export class LeaderTakesNoPartError extends Error {
  override readonly name = 'LeaderTakesNoPartError';
}
