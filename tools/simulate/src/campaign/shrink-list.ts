/**
 * Removes items from a list as long as it still fails, by delta debugging (Zeller and Hildebrandt 2002). It starts at
 * the end, because the last items are the least likely to matter. The result is small but not necessarily minimal.
 *
 * @param fails may also return false when its budget is used up. The smallest list so far is then returned.
 */
export async function shrinkList<T>(
  items: readonly T[],
  fails: (fewer: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  let left = items;
  let pieces = 2;
  while (left.length > 0) {
    const size = Math.ceil(left.length / pieces);
    const fewer = await withoutOnePiece(left, size, fails);
    if (fewer !== undefined) {
      left = fewer;
      pieces = Math.max(2, pieces - 1);
    } else {
      if (size === 1) break;
      pieces = Math.min(left.length, pieces * 2);
    }
  }
  return left;
}

async function withoutOnePiece<T>(
  items: readonly T[],
  size: number,
  fails: (fewer: readonly T[]) => Promise<boolean>,
): Promise<readonly T[] | undefined> {
  for (let start = (Math.ceil(items.length / size) - 1) * size; start >= 0; start -= size) {
    const fewer = [...items.slice(0, start), ...items.slice(start + size)];
    if (await fails(fewer)) return fewer;
  }
  return undefined;
}
