import { unreachable } from '@quorumkit/raft/internal';
import { messageOf } from '../../log-store/errors.js';
import { genesis } from '../../log-store/shared-log.js';
import { isSideLog } from './append-notifications.js';
import { backupWarningOf } from './backup-roles.js';
import { withFallbackSchema } from './fallback-schema.js';
import { isDatabaseError } from './installed-pg.js';
import type { LogConnection } from './log-connections.js';
import type { PostgresAddress } from './postgres-address.js';
import { PostgresTables } from './postgres-tables.js';
import { rejection } from './primary-session.js';
import { chooseSchema } from './schema-choice.js';
import { createObjects, lacksObjects } from './schema-objects.js';
import { ownSchema, publicSchema, type SchemaSurvey, surveySchemas } from './schema-survey.js';
import { lossRiskOf, type Queries, stateOf } from './server-settings.js';
import type { Statement } from './statement-batch.js';
import { restoreUnfinished, tablesLost } from './table-loss.js';
import { accessDenied, exposureOf, lacksPrivilege } from './table-privileges.js';

export interface OpeningOptions {
  readonly address: PostgresAddress;
  /**
   * The configured schema. If undefined, the engine looks for existing tables in `quorumkit` and `public`, or creates
   * them in one of the two, or else in a schema of the role.
   */
  readonly schema: string | undefined;
  readonly group: string;
  readonly acceptLoss: boolean;
  /** Whether the group only runs jobs, so that it may use a server that could lose acknowledged writes. */
  readonly onlyJobs: boolean;
}

interface Opened {
  readonly schema: string;
  /** Describes the tables that were created, if any. */
  readonly created?: string | undefined;
}

interface Located {
  readonly isNew: boolean;
  readonly place: SchemaSurvey;
  readonly surveys: readonly SchemaSurvey[];
}

/** Serializes the creation of tables. The previous release takes the same lock. */
export const creationLock = 7_214_003;
const defaultSchemas = [ownSchema, publicSchema];
const splitLog =
  `the group has one log in the schema ${ownSchema} and another in ${publicSchema}, so two leaders may be ` +
  'running: stop all instances, and set the schema option to the schema that you want to keep';

/**
 * Finds the schema of a log, and creates the log and its tables if the group is new.
 *
 * @param schemaInUse - The schema in which this process already has the group open. Missing tables then count as data
 * loss, even if no trace of them remains.
 * @throws SharedLogRefusedError if the group has two logs, or if it is new and a failover could lose its writes.
 */
export async function openLog(writer: LogConnection, options: OpeningOptions, schemaInUse?: string): Promise<Opened> {
  if (schemaInUse !== undefined && (await openSideLog(writer, options.group, schemaInUse)))
    return { schema: schemaInUse };
  const found = await locate(writer, options, schemaInUse);
  if (!found.isNew && !lacksObjects(found.place, found.surveys)) {
    await register(found.place, options.group, (statements) => writer.write(...statements));
    return { schema: found.place.schema };
  }
  return writer.transaction(async (queries) => {
    await queries.query(`SELECT pg_advisory_xact_lock(${creationLock})`);
    // Look again, because another instance may have created the group while this one waited for the lock.
    const { isNew, place, surveys } = await locate(queries, options, schemaInUse);
    // Reject a new log if a PostgreSQL failover could lose its writes. The exception is an additional log of a group
    // that is already running (`schemaInUse`), because that group must keep working.
    const mustBeSafe = isNew && schemaInUse === undefined && !options.acceptLoss && !options.onlyJobs;
    const risk = mustBeSafe ? lossRiskOf(await stateOf(queries)) : undefined;
    if (risk !== undefined) throw rejection(options.address, risk);
    const created = await createObjects(queries, place, surveys, { isDefault: options.schema === undefined });
    await register(place, options.group, async (statements) => {
      for (const { text, values = [] } of statements) await queries.query(text, [...values]);
    });
    return { schema: place.schema, created };
  });
}

/** Returns recommendations for the operator about the tables in `schema`, as one sentence each. */
export async function adviceOn(
  queries: Queries,
  options: OpeningOptions,
  { schema, created }: Opened,
): Promise<readonly string[]> {
  const advice: string[] = [];
  if (options.schema === undefined && schema !== ownSchema)
    advice.push(
      `the group's tables are in the schema ${schema}, where a migration tool may drop them. Move them to the schema ${ownSchema}, ` +
        `or exclude quorumkit_* from migrations and set schema: '${schema}' to silence this warning`,
    );
  const exposure = await exposureOf(queries, schema).catch((error: unknown) => {
    if (!lacksPrivilege(error)) throw error;
    return `could not check which roles may write to the group's tables: ${messageOf(error)}`;
  });
  // This check has its own round trip, so that its timeout in a huge catalog cannot fail the query above.
  const backup = isSideLog({ name: options.group })
    ? undefined
    : await backupWarningOf(queries, schema, { isNew: created !== undefined });
  return [...advice, exposure, backup].filter((line) => line !== undefined);
}

/** Returns a warning if no schema is configured and the group has a log in both `quorumkit` and `public`. */
export async function splitLogOf(queries: Queries, { schema, group }: OpeningOptions): Promise<string | undefined> {
  if (schema !== undefined) return undefined;
  return chooseSchema(await surveySchemas(queries, defaultSchemas, group)).kind === 'split' ? splitLog : undefined;
}

/**
 * Opens an additional log of a running group in one round trip, because a caller is waiting for it. Returns false for
 * any other log, and if the server rejects the statements. A survey of the schema then finds the reason.
 */
async function openSideLog(writer: LogConnection, name: string, schema: string): Promise<boolean> {
  if (!isSideLog({ name })) return false;
  try {
    await writer.sharing(name).write(...registration(schema, name));
    return true;
  } catch (error) {
    if (isDatabaseError(error)) return false;
    throw error;
  }
}

async function locate(queries: Queries, options: OpeningOptions, schemaInUse: string | undefined): Promise<Located> {
  const schema = schemaInUse ?? options.schema;
  const surveys = await surveySchemas(queries, schema === undefined ? defaultSchemas : [schema], options.group);
  const wanted = { group: options.group, applicationSchema: options.address.applicationSchema };
  const first = chooseSchema(surveys);
  const choice = schema === undefined ? await withFallbackSchema(queries, first, wanted) : first;
  if ('place' in choice && choice.place.lacksKey) throw restoreUnfinished(choice.place.schema);
  switch (choice.kind) {
    case 'existing':
      return { isNew: false, place: choice.place, surveys };
    case 'new':
      if (schemaInUse !== undefined && choice.place.tables.length === 0) throw tablesLost(schemaInUse);
      return { isNew: true, place: choice.place, surveys };
    case 'unreadable':
      throw accessDenied(choice.place);
    case 'lost':
      throw tablesLost(choice.place.schema, choice.remains);
    case 'split':
      throw rejection(options.address, splitLog);
    default:
      return unreachable(choice);
  }
}

async function register(
  place: SchemaSurvey,
  group: string,
  run: (statements: readonly Statement[]) => Promise<unknown>,
): Promise<void> {
  try {
    await run(registration(place.schema, group));
  } catch (error) {
    throw lacksPrivilege(error) ? accessDenied(place, error) : error;
  }
}

function registration(schema: string, group: string): readonly Statement[] {
  const { log, snapshots, barriers } = new PostgresTables(schema);
  const texts = [
    `INSERT INTO ${barriers} VALUES ($1, 0) ON CONFLICT DO NOTHING`,
    `INSERT INTO ${log} SELECT $1, ${genesis.slot}, '${genesis.id}', '' WHERE NOT EXISTS (SELECT FROM ${log} WHERE name = $1)
      AND NOT EXISTS (SELECT FROM ${snapshots} WHERE name = $1) ON CONFLICT DO NOTHING`,
  ];
  return texts.map((text) => ({ text, values: [group] }));
}
