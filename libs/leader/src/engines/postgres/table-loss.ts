import { isDatabaseError } from './installed-pg.js';
import { quoted } from './postgres-tables.js';

const undefinedTable = '42P01';

/** @param remains the SQL statements that remove what is left of the tables, if that is known */
export function tablesLost(schema: string, remains: readonly string[] = [], cause?: unknown): Error {
  const resetAdvice =
    remains.length === 0
      ? 'To start again with an empty state at term 1, restart all instances'
      : `To start again with an empty state at term 1, stop all instances and run: ${remains.join('; ')}`;
  return new Error(
    `DATA LOSS: tables quorumkit_* are missing from the schema ${quoted(schema)}, and with them the group's state and terms. ` +
      `A migration tool may have dropped them. They were not created again: restore them from a backup. ${resetAdvice}`,
    { cause },
  );
}

/** Converts PostgreSQL's error for a missing table, and returns any other error as it is. */
export function explainMissingTable(error: unknown, schema: string): unknown {
  return isDatabaseError(error) && error.code === undefinedTable ? tablesLost(schema, [], error) : error;
}
