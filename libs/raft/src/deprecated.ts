// Deprecated exports of `@quorumkit/raft`. A published release exported them, so they must keep working.

export {
  /** @deprecated Internal, and not part of the supported API. */
  TakeoverPatience,
} from './state/takeover-patience.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  invariant,
  /** @deprecated Internal, and not part of the supported API. */
  unreachable,
} from './invariant.js';
