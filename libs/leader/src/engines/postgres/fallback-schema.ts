import { chooseSchema, type SchemaChoice } from './schema-choice.js';
import { fallbackName, surveySchemas } from './schema-survey.js';
import type { Queries } from './server-settings.js';

// The rank prefers an earlier choice, then the schema in the URL, the search path, and the role's own schemas.
const candidatesQuery = `SELECT nspname::text AS schema, row_number() OVER (ORDER BY marked DESC, nspname <> $2,
      array_position(current_schemas(false), nspname), pg_get_userbyid(nspowner) <> current_user, nspname)::int AS rank
    FROM pg_namespace AS place,
      LATERAL (SELECT EXISTS (SELECT FROM pg_type WHERE typnamespace = place.oid AND typname = $1) AS marked) AS mark
    WHERE nspname !~ '^(pg_|information_schema$|quorumkit_cache$)' AND has_schema_privilege(place.oid, 'USAGE')
      AND (marked OR $3 AND has_schema_privilege(place.oid, 'CREATE'))`;

/**
 * Extends the choice among the default schemas, for a role that may create tables only in a schema of its own. That
 * schema is marked, so the group stays there when privileges change, and never adopts the tables of an installation
 * that has set the `schema` option.
 */
export async function withFallbackSchema(
  queries: Queries,
  choice: SchemaChoice,
  { group, applicationSchema }: { readonly group: string; readonly applicationSchema: string },
): Promise<SchemaChoice> {
  if (choice.kind === 'existing' || choice.kind === 'split') return choice;
  const needsSchema = choice.kind === 'new' && !choice.place.mayCreate && choice.place.tables.length === 0;
  const { rows } = await queries.query<{ readonly schema: string; readonly rank: number }>(candidatesQuery, [
    fallbackName,
    applicationSchema,
    needsSchema,
  ]);
  if (rows.length === 0) return choice;
  const schemas = rows.sort((left, right) => left.rank - right.rank).map(({ schema }) => schema);
  const surveys = await surveySchemas(queries, schemas, group);
  const marked = surveys.filter(({ domains }) => domains.includes(fallbackName));
  for (const survey of marked) {
    const found = chooseSchema([survey]);
    if (found.kind === 'existing' || (found.kind !== 'new' && survey.mayCreate)) return found;
  }
  const place = surveys.find((each) => each.mayCreate && (marked.includes(each) || each.tables.length === 0));
  return needsSchema && place !== undefined ? chooseSchema([{ ...place, isFallback: true }]) : choice;
}
