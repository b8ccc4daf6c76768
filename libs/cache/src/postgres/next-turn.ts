import { setImmediate } from 'node:timers/promises';

/**
 * Resolves in the next turn of the event loop. The function is captured at startup, because fake timers replace the
 * module's export, and every request would then wait for the test to advance its clock.
 */
export const nextTurn: () => Promise<void> = setImmediate;
