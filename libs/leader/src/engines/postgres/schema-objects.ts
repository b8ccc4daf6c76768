import type { Queries } from './server-settings.js';
import { qualified, quoted, type TableName, tableNames } from './postgres-tables.js';
import { fallbackName, guardName, markerName, ownSchema, publicSchema, type SchemaSurvey } from './schema-survey.js';
import { revokeFromOthers, withRemedy } from './table-privileges.js';

const columns: Readonly<Record<TableName, string>> = {
  quorumkit_log: 'name text, slot bigint, id text NOT NULL, record bytea NOT NULL, PRIMARY KEY (name, slot)',
  quorumkit_snapshots:
    'name text PRIMARY KEY, index bigint NOT NULL, term bigint NOT NULL, slot bigint NOT NULL, after text NOT NULL, state bytea NOT NULL',
  quorumkit_barriers: 'name text PRIMARY KEY, count bigint NOT NULL',
};

// Records are not compressed, because they do not compress well and are always read in full. Columns that no query plan
// depends on have no statistics, because updating those would be a large part of an idle group's WAL.
const tuning: Readonly<Partial<Record<TableName, string>>> = {
  quorumkit_log: 'ALTER record SET STORAGE EXTERNAL, ALTER record SET STATISTICS 0, ALTER id SET STATISTICS 0',
  quorumkit_barriers: 'ALTER name SET STATISTICS 0, ALTER count SET STATISTICS 0',
};

interface Domain {
  readonly name: string;
  readonly comment: string;
}

export function lacksObjects(place: SchemaSurvey, surveys: readonly SchemaSurvey[]): boolean {
  return missingTables(place).length > 0 || missingDomains(place, surveys).length > 0;
}

/**
 * Creates only the missing tables and types, so the role needs no privilege for those an administrator created. Returns
 * a line for the log if it has created tables.
 */
export async function createObjects(
  queries: Queries,
  place: SchemaSurvey,
  surveys: readonly SchemaSurvey[],
  { isDefault }: { readonly isDefault: boolean },
): Promise<string | undefined> {
  const { schema, exists } = place;
  const tables = missingTables(place);
  if (tables.length > 0) await createTables(queries, place);
  for (const { name, comment } of missingDomains(place, surveys))
    await queries.query(`CREATE DOMAIN ${name} AS boolean; COMMENT ON DOMAIN ${name} IS '${comment}'`);
  if (tables.length === 0) return undefined;
  const revoked = await revokeFromOthers(queries, { schema, isSchemaNew: !exists, isDefault, tables });
  return `created ${tables.join(', ')} in the ${exists ? '' : 'new '}schema ${quoted(schema)}, and ${revoked}`;
}

async function createTables(queries: Queries, place: SchemaSurvey): Promise<void> {
  const [schema, role] = [quoted(place.schema), quoted(place.role)];
  if (!place.exists)
    await withRemedy(
      queries.query(`CREATE SCHEMA ${schema}`),
      `the schema ${schema} does not exist, and the role ${role} is not allowed to create it`,
      `CREATE SCHEMA ${schema} AUTHORIZATION ${role}`,
    );
  // With `schema: 'public'`, a dummy type may occupy the log table's name (see `guardName`). Drop it first.
  if (place.domains.includes(guardName)) await queries.query(`DROP DOMAIN ${qualified(place.schema, guardName)}`);
  for (const table of missingTables(place)) {
    const name = qualified(place.schema, table);
    await withRemedy(
      queries.query(`CREATE TABLE ${name} (${columns[table]})`),
      `the role ${role} is not allowed to create tables in the schema ${schema}`,
      `GRANT USAGE, CREATE ON SCHEMA ${schema} TO ${role} (or set the schema option to a schema that the role owns)`,
    );
    if (tuning[table] !== undefined) await queries.query(`ALTER TABLE ${name} ${tuning[table]}`);
  }
}

function missingTables({ tables }: SchemaSurvey): readonly TableName[] {
  return tableNames.filter((table) => !tables.includes(table));
}

/**
 * Returns the dummy types (PostgreSQL domains) that must be created. `markerName` reveals dropped tables, and
 * `guardName` a dropped schema.
 */
function missingDomains(place: SchemaSurvey, surveys: readonly SchemaSurvey[]): readonly Domain[] {
  const missing: Domain[] = [];
  if (place.mayCreate && !place.domains.includes(markerName))
    missing.push({
      name: qualified(place.schema, markerName),
      comment: 'Lets @quorumkit/leader detect that its tables in this schema were dropped.',
    });
  if (place.isFallback === true && !place.domains.includes(fallbackName))
    missing.push({
      name: qualified(place.schema, fallbackName),
      comment: 'Lets @quorumkit/leader find its tables in this schema without the schema option.',
    });
  const other = place.schema === ownSchema ? surveys.find(({ schema }) => schema === publicSchema) : undefined;
  if (other?.exists && other.mayCreate && other.tables.length === 0 && !other.domains.includes(guardName))
    missing.push({
      name: qualified(publicSchema, guardName),
      comment: `Lets @quorumkit/leader detect that its schema ${ownSchema} was dropped.`,
    });
  return missing;
}
