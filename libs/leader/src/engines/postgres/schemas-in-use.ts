/**
 * Tracks the schemas of one engine's open logs. Auxiliary logs (`SideLog`) are opened on demand, and must use the same
 * schema as their group.
 */
export class SchemasInUse {
  private readonly open = new Map<object, { readonly group: string; readonly schema: string }>();

  add(log: object, name: string, schema: string): void {
    this.open.set(log, { group: name, schema });
  }

  delete(log: object): void {
    this.open.delete(log);
  }

  /**
   * Returns the schema of the open log with this name. For an auxiliary log, the schema of its open group also counts.
   */
  of(name: string): string | undefined {
    return [...this.open.values()].find(({ group }) => name === group || name.startsWith(`${group}.`))?.schema;
  }
}
