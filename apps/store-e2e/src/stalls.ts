import { afterAll } from '@jest/globals';

const checkEveryMs = 100;
/** A longer gap between timer ticks means that the machine froze. About a frontend's timeout for catalog calls. */
const longMs = 1_000;
/** How long the processes need to re-establish contact with each other after the whole machine froze. */
const settleMs = 2_000;

let checkedAtMs = performance.now();
let endedAtMs = -Infinity;
const timer = setInterval(check, checkEveryMs);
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
