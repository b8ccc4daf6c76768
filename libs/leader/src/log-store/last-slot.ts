import type { SharedLog, Slot } from './shared-log.js';

/**
 * Finds the last slot (a numbered batch of entries) of a shared log with O(log n) reads. If the log grows during the
 * search, the result may be a slot that was appended in the meantime.
 *
 * @param from - The slot number at which the search starts. It must not be after the last slot.
 */
export async function lastSlotOf(log: SharedLog, from: number): Promise<Slot | undefined> {
  let [last] = await log.read(from, 1);
  let isGrowing = true;
  for (let step = 1; last !== undefined && step >= 1; step *= isGrowing ? 2 : 0.5) {
    const [found] = await log.read(last.slot + step, 1);
    last = found ?? last;
    isGrowing &&= found !== undefined;
  }
  return last;
}
