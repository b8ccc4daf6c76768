import { type Field, identifier, optionalSecret, optionalText } from './field.js';

const path = { lengthMax: 4096 };

/**
 * The settings that select where a process stores its replicated log, and how it connects to PostgreSQL or etcd. The
 * catalog and all order replicas use the same values.
 */
export const engineFields = {
  /**
   * The [PostgreSQL or etcd server](docs/store/database.md) that stores the log. Without it, the
   * log is in the data folder.
   *
   * The value has the form `postgres://user:password@host/database` or `etcd://host:2379,…`, and must be the same for
   * all processes. The scheme `etcds:` selects TLS. The `ENGINE_*` variables override the corresponding parts of the
   * URL. If `ENGINE` or `STORE_NAME` would replace the store in an existing data folder with an empty one, the process
   * does not start.
   */
  engine: { ...optionalText('ENGINE', { lengthMax: 4096 }), secret: true } as Field<string | undefined>,
  /**
   * The name that distinguishes stores that share a server.
   *
   * `npm start` generates a random name, and saves it in the file `store-name` of the data folder. Set the variable to
   * that value to run the same store from another machine.
   */
  storeName: identifier('STORE_NAME', { default: 'toystore' }),
  /** The user name on the `ENGINE` server. */
  engineUser: optionalText('ENGINE_USER'),
  /** The password of `ENGINE_USER`. It overrides `ENGINE_PASSWORD_FILE`. */
  enginePassword: optionalSecret('ENGINE_PASSWORD', { lengthMin: 1 }),
  /** A file with the password on one line, in UTF-8 or in UTF-16 with a byte-order mark. */
  enginePasswordFile: optionalText('ENGINE_PASSWORD_FILE', path),
  /** A PEM file with the CA of the server's certificate. Without it, the process trusts the CAs that Node.js trusts. */
  engineCaFile: optionalText('ENGINE_CA_FILE', path),
  /** A PEM file with a client certificate. */
  engineCertFile: optionalText('ENGINE_CERT_FILE', path),
  /** A PEM file with the client certificate's private key. */
  engineKeyFile: optionalText('ENGINE_KEY_FILE', path),
} as const;
