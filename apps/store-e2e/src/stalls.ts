import { afterAll } from '@jest/globals';

const checkEveryMs = 100;
/**
 * A gap between timer ticks longer than this counts as a stall of the machine. The value is close to a frontend's
 * deadline for a call to the catalog.
 */
const longMs = 1_000;
/** How long the processes need to re-establish contact with each other after the whole machine froze. */
const settleMs = 2_000;

let checkedAtMs = performance.now();
let endedAtMs = -Infinity;
// Jest runs no `afterAll` if a filter skips every test of a file.
const timer = setInterval(check, checkEveryMs).unref();
afterAll(() => clearInterval(timer));

/**
 * Returns whether a request that was sent at `sentAtMs` and has just ended may have overlapped a stall of the whole
 * machine. Shared machines have such stalls, during which timers fire late and pending calls time out.
 */
export function metStall(sentAtMs: number): boolean {
  check();
  return endedAtMs > sentAtMs - settleMs;
}

function check(): void {
  const nowMs = performance.now();
  if (nowMs - checkedAtMs > longMs) endedAtMs = nowMs;
  checkedAtMs = nowMs;
}
