import { afterAll } from '@jest/globals';

const lookEveryMs = 100;
/** A timer gap longer than this counts as a stall. It is half of a frontend's timeout for the catalog. */
const longMs = 1_000;
/** How long the processes need after a stall to re-establish contact with each other. */
const settleMs = 2_000;

let lookedAtMs = performance.now();
let endedAtMs = -Infinity;
const timer = setInterval(look, lookEveryMs);
afterAll(() => clearInterval(timer));

/**
 * Returns whether a request that was sent at `sentAtMs` and has just ended may have overlapped a stall of the whole
 * machine. Shared machines have such stalls, during which timers fire late and pending calls time out.
 */
export function metStall(sentAtMs: number): boolean {
  look();
  return endedAtMs > sentAtMs - settleMs;
}

function look(): void {
  const nowMs = performance.now();
  if (nowMs - lookedAtMs > longMs) endedAtMs = nowMs;
  lookedAtMs = nowMs;
}
