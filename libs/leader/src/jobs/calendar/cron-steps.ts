/** The fields of a cron expression from the last to the first, each with the number of its values. */
const fields = [
  ['day of the week', 7],
  ['month', 12],
  ['day of the month', 31],
  ['hour', 24],
  ['minute', 60],
  ['second', 60],
] as const;

/**
 * Returns why an expression would be due more often than one of its steps suggests, or undefined. Check only new
 * expressions with it, because a stored one must keep running.
 */
export function stepProblem(expression: unknown): string | undefined {
  const parts = typeof expression === 'string' ? expression.trim().split(/\s+/).reverse() : [];
  if (parts.length < 5 || parts.length > 6) return undefined;
  for (const [offset, [field, count]] of fields.entries())
    for (const [, step] of parts[offset]?.matchAll(/\/(\d+)/g) ?? [])
      if (Number(step) > count)
        return `the step ${Number(step)} exceeds the ${count} values of the field "${field}", so it matches only the first one. For a fixed period, use @LeaderInterval`;
  return undefined;
}
