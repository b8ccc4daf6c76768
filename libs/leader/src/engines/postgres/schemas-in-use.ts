/**
 * Tracks the PostgreSQL schema of each open log. A group opens additional logs (`SideLog`) on demand, and these must
 * use the same schema as its main log.
 */
export class SchemasInUse {
  private readonly open = new Map<object, { readonly group: string; readonly schema: string }>();

  add(log: object, name: string, schema: string): void {
    this.open.set(log, { group: name, schema });
  }

  delete(log: object): void {
    this.open.delete(log);
  }

  /** Returns the PostgreSQL schema of the open log `name`. A name `<group>.<suffix>` also matches the group's log. */
  of(name: string): string | undefined {
    return this.open.values().find(({ group }) => name === group || name.startsWith(`${group}.`))?.schema;
  }
}
