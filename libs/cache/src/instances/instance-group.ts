import type { Answer, Call } from './messages.js';

/** What the caches need of the group that their instances form. */
export interface InstanceGroup {
  /** Who leads as far as this instance knows, which may be long out of date. */
  leader(): { readonly term: number; readonly isSelf: boolean } | undefined;
  /** Resolves with a term in which this instance led at some time after the call. */
  proveLeadership(): Promise<number>;
  /** Carries a call to the other instance that `leader` names. May never settle. */
  call(term: number, call: Call): Promise<Answer>;
  /** The next call needs a new connection. */
  hangUp(): void;
}

/** The leader runs the application as it was before `acrossInstances`. */
export class LeaderTakesNoPartError extends Error {
  override readonly name = 'LeaderTakesNoPartError';
}
