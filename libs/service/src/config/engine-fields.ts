import { type Field, identifier, optionalSecret, optionalText } from './field.js';

/**
 * The settings that select where a process stores its log, and how it connects to that server. The catalog and all
 * order replicas use the same values.
 */
// This is a type alias because an interface has no implicit index signature, which `ConfigSchema` requires.
export type EngineFields = {
  /**
   * The [PostgreSQL or etcd server](docs/store/deploy.md#on-postgresql-or-etcd) that stores the log. Without it, the
   * log is in the data folder.
   *
   * The value has the form `postgres://user:password@host/database` or `etcd://host:2379,…`, and must be the same for
   * all processes. The scheme `etcds:` selects TLS. The `ENGINE_*` variables override the corresponding parts of the
   * URL. If `ENGINE` or `STORE_NAME` would replace the store in an existing data folder with an empty one, the process
   * does not start.
   */
  readonly engine: Field<string | undefined>;
  /**
   * The name that distinguishes stores that share a server.
   *
   * `npm start` generates a random name, and saves it in the file `store-name` of the data folder. Set the variable to
   * that value to run the same store from another machine.
   */
  readonly storeName: Field<string>;
  /** The user name on that server. */
  readonly engineUser: Field<string | undefined>;
  /** That user's password. It overrides `ENGINE_PASSWORD_FILE`. */
  readonly enginePassword: Field<string | undefined>;
  /** A file with the password on one line, in UTF-8 or in UTF-16 with a byte-order mark. */
  readonly enginePasswordFile: Field<string | undefined>;
  /** A PEM file with the CA of the server's certificate. Without it, the process trusts the CAs that Node.js trusts. */
  readonly engineCaFile: Field<string | undefined>;
  /** A PEM file with a client certificate. */
  readonly engineCertFile: Field<string | undefined>;
  /** A PEM file with the client certificate's private key. */
  readonly engineKeyFile: Field<string | undefined>;
};

const path = { lengthMax: 4096 };

export const engineFields: EngineFields = {
  engine: { ...optionalText('ENGINE', { lengthMax: 4096 }), secret: true },
  storeName: identifier('STORE_NAME', { default: 'toystore' }),
  engineUser: optionalText('ENGINE_USER'),
  enginePassword: optionalSecret('ENGINE_PASSWORD', { lengthMin: 1 }),
  enginePasswordFile: optionalText('ENGINE_PASSWORD_FILE', path),
  engineCaFile: optionalText('ENGINE_CA_FILE', path),
  engineCertFile: optionalText('ENGINE_CERT_FILE', path),
  engineKeyFile: optionalText('ENGINE_KEY_FILE', path),
};
