/** Calls `work` synchronously in a certain async context, instead of that of its caller. */
export type InContext = <T>(work: () => T) => T;
