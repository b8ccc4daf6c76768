import { afterAll } from '@jest/globals';

const checkEveryMs = 100;
/** A longer timer gap counts as a machine stall. It roughly equals a frontend's deadline for catalog calls. */
const longMs = 1_000;
/** How long the processes need after a stall to re-establish contact with each other. */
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
