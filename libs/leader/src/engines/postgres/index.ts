export type { PostgresConnectionOptions } from './connection-options.js';
export { postgres, type PostgresOptions } from './postgres.js';
