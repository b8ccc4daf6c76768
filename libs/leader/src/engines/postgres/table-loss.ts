import { isDatabaseError } from './installed-pg.js';
import { quoted } from './postgres-tables.js';

const undefinedTable = '42P01';

/** @param remains the SQL statements that remove what is left of the tables, if that is known */
export function tablesLost(schema: string, remains: readonly string[] = [], cause?: unknown): Error {
  const resetAdvice =
    remains.length === 0
      ? 'To start again with an empty state at term 1, stop all instances, start one, and run any statements that it logs'
      : `To start again with an empty state at term 1, stop all instances and run: ${remains.join('; ')}`;
  return new Error(
    `DATA LOSS: tables quorumkit_* are missing from the schema ${quoted(schema)}, and with them the group's state and terms. ` +
      `A migration tool may have dropped them. They were not created again: restore them from a backup. ${resetAdvice}`,
    { cause },
  );
}

/** Rows written during a restore would collide with those of the backup, and without keys two leaders could append. */
export function restoreUnfinished(schema: string): Error {
  return new Error(
    `a table quorumkit_* in the schema ${quoted(schema)} has no primary key, so a restore is running or has failed. ` +
      'Nothing was written. If it has failed, drop these tables and restore them again',
  );
}

/** Converts PostgreSQL's error for a missing table, and returns any other error as it is. */
export function explainMissingTable(error: unknown, schema: string): unknown {
  return isDatabaseError(error) && error.code === undefinedTable ? tablesLost(schema, [], error) : error;
}
