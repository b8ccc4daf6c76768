/** The bounds and the default of each integer option. */
export type Ranges<Name extends string> = Record<Name, readonly [min: number, max: number, byDefault: number]>;

export function withDefaults<Name extends string>(
  ranges: Ranges<Name>,
  given: Partial<Record<NoInfer<Name>, number>> = {},
): Record<Name, number> {
  const names = Object.keys(ranges) as Name[];
  return Object.fromEntries(names.map((name) => [name, given[name] ?? ranges[name][2]])) as Record<Name, number>;
}

export function rangeProblems<Name extends string>(ranges: Ranges<Name>, values: Record<Name, number>): string[] {
  return (Object.keys(ranges) as Name[]).flatMap((name) => {
    const [[min, max], value] = [ranges[name], values[name]];
    const isValid = Number.isInteger(value) && value >= min && value <= max;
    return isValid ? [] : [`${name}: must be an integer from ${min} to ${max}, got ${value}`];
  });
}

export function groupNameProblems(option: string, name: string): string[] {
  if (/^[A-Za-z0-9_-]{1,64}$/.test(name)) return [];
  return [`${option}: must be 1–64 characters from a-z A-Z 0-9 _ -, got ${JSON.stringify(name)}`];
}
