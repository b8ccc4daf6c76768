const names = ['second', 'minute', 'hour', 'dayOfMonth', 'month', 'dayOfWeek'] as const;

/**
 * The fields into which `CronTime` parses an expression. Its public `toJSON` is unusable: it returns `*` for the hours
 * `0-22`.
 */
export type CronFields = Readonly<Record<(typeof names)[number], Readonly<Record<number, true>>>>;

/**
 * Reads the private fields of a `CronTime`. See docs/internals/protocols.md#private-apis-of-dependencies.
 *
 * @throws Error if they have another shape, which would make a job due at the wrong times, or never
 */
export function cronFieldsOf(time: object): CronFields {
  const unreadable = names.find((name) => {
    const values = Object.values((time as Partial<CronFields>)[name] ?? {}) as unknown[];
    return values.length === 0 || values.some((value) => value !== true);
  });
  if (unreadable === undefined) return time as CronFields;
  throw new Error(
    `this version of the cron package does not expose CronTime.${unreadable} as expected. Nothing was scheduled. Upgrade @quorumkit/leader, or return to the previous version of cron`,
  );
}
