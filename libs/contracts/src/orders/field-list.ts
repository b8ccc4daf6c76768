/**
 * Each list of different fields, in any order, with commas between them. `FieldList<'a' | 'b'>` is
 * `'a' | 'b' | 'a,b' | 'b,a'`.
 *
 * The condition is always true. It makes TypeScript evaluate the branch once for each member of `Field`, while `All`
 * remains the whole union. A list is that member, alone or followed by a list of the others.
 */
export type FieldList<Field extends string, All extends string = Field> = Field extends unknown
  ? Field | `${Field},${FieldList<Exclude<All, Field>>}`
  : never;

/** Returns every value of the `FieldList` of these fields. */
export function fieldLists(fields: readonly string[]): string[] {
  const startingWith = (first: string): string[] =>
    fieldLists(fields.filter((field) => field !== first)).map((rest) => `${first},${rest}`);
  return [...fields, ...fields.flatMap(startingWith)];
}
