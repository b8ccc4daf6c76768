import { qualified } from './postgres-tables.js';
import { guardName, markerName, ownSchema, type SchemaSurvey } from './schema-survey.js';

export type SchemaChoice =
  /** The group's log already exists in the schema that `place` describes. */
  | { readonly kind: 'existing'; readonly place: SchemaSurvey }
  | { readonly kind: 'new'; readonly place: SchemaSurvey }
  /** The group's log may exist in tables that the database role has no permission to read. */
  | { readonly kind: 'unreadable'; readonly place: SchemaSurvey }
  /** The log's tables were dropped. `remains` are the SQL statements that remove every trace of them. */
  | { readonly kind: 'lost'; readonly place: SchemaSurvey; readonly remains: readonly string[] }
  /** The log exists in both default schemas, `quorumkit` and `public`. */
  | { readonly kind: 'split' };

/**
 * Decides which PostgreSQL schema holds a group's log. The group counts as new only if nothing suggests that it exists
 * or has existed, because a new log would restart its terms at 1.
 *
 * @param surveys - What was found in the configured schema, or else in `quorumkit` and `public`, in this order.
 */
export function chooseSchema(surveys: readonly SchemaSurvey[]): SchemaChoice {
  const holders = surveys.filter(({ holds }) => holds === 'log');
  if (holders.length > 1) return { kind: 'split' };
  const home = holders[0] ?? surveys.find(({ holds }) => holds === 'group');
  if (home !== undefined) return lossIn(home, surveys) ?? { kind: 'existing', place: home };

  for (const place of surveys) {
    const loss = lossIn(place, surveys);
    if (loss !== undefined) return loss;
    if (place.holds === 'unknown') return { kind: 'unreadable', place };
  }
  // Prefer existing tables in `public`, so that a database does not get a second set.
  const place =
    surveys.filter(({ tables }) => tables.length > 0).at(-1) ??
    surveys.find(({ mayCreate }) => mayCreate) ??
    (surveys[0] as SchemaSurvey);
  return { kind: 'new', place };
}

/** Detects dropped log tables. Ignores the table `quorumkit_barriers`, which stores no data and can be recreated. */
function lossIn(place: SchemaSurvey, surveys: readonly SchemaSurvey[]): SchemaChoice | undefined {
  const { schema, tables, domains } = place;
  if (tables.includes('quorumkit_log') && tables.includes('quorumkit_snapshots')) return undefined;
  const guards = schema === ownSchema ? surveys.filter((each) => each.domains.includes(guardName)) : [];
  const remains = [
    ...tables.map((table) => `DROP TABLE ${qualified(schema, table)}`),
    ...(domains.includes(markerName) ? [`DROP DOMAIN ${qualified(schema, markerName)}`] : []),
    ...guards.map((each) => `DROP DOMAIN ${qualified(each.schema, guardName)}`),
  ];
  return remains.length === 0 ? undefined : { kind: 'lost', place, remains };
}
