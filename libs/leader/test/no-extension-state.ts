import type { ExtensionState } from '../src/group/replicated-log/applied-state.js';

/** For a test of `AppliedState` whose log contains no entries of an extension. */
export const noExtensionState: ExtensionState = {
  apply: () => undefined,
  snapshot: () => ({}),
  restore: () => undefined,
};
