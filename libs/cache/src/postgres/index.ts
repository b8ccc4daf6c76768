export type { FollowPostgresOptions } from './follow-options.js';
export { followPostgres, installSql, uninstallSql } from './follow-postgres.js';
export type { TableSelection } from './sql/table-selection.js';
