import { type Field, identifier, oneOf, optionalSecret, optionalText, port, text } from './field.js';
import { type LogLevel, logLevels } from '../log/log-level.js';

/** The settings that every service process has. */
// This is a type alias because an interface has no implicit index signature, which `ConfigSchema` requires.
export type CommonFields = {
  /** The process's id in signed calls and logs, which must be unique within the store. */
  readonly nodeId: Field<string>;
  /**
   * The address on which the process listens for other processes.
   *
   * @withNpmStart `INTERNAL_HOST`
   */
  readonly host: Field<string>;
  readonly port: Field<number>;
  readonly dataDir: Field<string>;
  /**
   * The secret that signs calls between processes. It overrides `CLUSTER_SECRET_FILE`.
   *
   * Give each store its own secret. With a shared secret, a wrong `CATALOG_URL` would make one store sell the stock of
   * another.
   */
  readonly clusterSecret: Field<string | undefined>;
  /**
   * The file that contains the secret.
   *
   * If neither variable is set, a process uses the file `cluster-secret` next to its data folder. If the file is
   * missing, the process creates it with mode 0600.
   */
  readonly clusterSecretFile: Field<string | undefined>;
  /** The lowest level that is logged, as one JSON object per line. */
  readonly logLevel: Field<LogLevel>;
};

/** Declares `NODE_ID`, `HOST`, `PORT`, `DATA_DIR`, `CLUSTER_SECRET`, `CLUSTER_SECRET_FILE` and `LOG_LEVEL`. */
export function commonFields(defaults: { nodeId?: string; port?: number; dataDir?: string }): CommonFields {
  return {
    nodeId: identifier('NODE_ID', defaults.nodeId === undefined ? {} : { default: defaults.nodeId }),
    host: text('HOST', { default: '127.0.0.1', lengthMax: 255 }),
    port: port('PORT', defaults.port === undefined ? {} : { default: defaults.port }),
    dataDir: text('DATA_DIR', {
      lengthMax: 4096,
      wanted: 'the path of a folder',
      ...(defaults.dataDir === undefined ? {} : { default: defaults.dataDir }),
    }),
    clusterSecret: optionalSecret('CLUSTER_SECRET'),
    clusterSecretFile: optionalText('CLUSTER_SECRET_FILE', { lengthMax: 4096 }),
    logLevel: oneOf('LOG_LEVEL', logLevels, { default: 'info' }),
  };
}
