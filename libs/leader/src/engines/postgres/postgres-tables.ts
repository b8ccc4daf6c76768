export const tableNames = ['quorumkit_log', 'quorumkit_snapshots', 'quorumkit_barriers'] as const;
export type TableName = (typeof tableNames)[number];
/** This table exists only if a group has a `@LeaderJob` handler. */
const inboxName = 'quorumkit_inbox';
export const inboxSequenceName = `${inboxName}_position_seq`;
export const relationNames = [...tableNames, inboxName, inboxSequenceName];

/** The qualified names of the tables that all groups in one schema share. */
export class PostgresTables {
  /** @param schema - The initial schema name. Opening the log replaces it if the tables are found elsewhere. */
  constructor(public schema: string) {}

  get log(): string {
    return qualified(this.schema, 'quorumkit_log');
  }

  get snapshots(): string {
    return qualified(this.schema, 'quorumkit_snapshots');
  }

  get barriers(): string {
    return qualified(this.schema, 'quorumkit_barriers');
  }

  get inbox(): string {
    return qualified(this.schema, inboxName);
  }
}

/** @param name - The name of one of this package's database objects, which needs no quoting. */
export function qualified(schema: string, name: string): string {
  return `${quoted(schema)}.${name}`;
}

export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
