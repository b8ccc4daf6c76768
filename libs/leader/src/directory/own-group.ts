/**
 * Determines which group a directory tracks, by returning the group id that most members report. In a tie, the id that
 * is reported first in the order of `members` wins. Returns undefined if no member has reported an id.
 *
 * @param named - The reported group ids, by member id. A member that has reported none has no entry.
 */
export function groupNamedByMost(
  members: readonly { readonly id: string }[],
  named: ReadonlyMap<string, string>,
): string | undefined {
  const reported = members.flatMap(({ id }) => named.get(id) ?? []);
  return [...Map.groupBy(reported, String).values()].sort((left, right) => right.length - left.length)[0]?.[0];
}
