/**
 * The credentials and TLS files for the PostgreSQL or etcd server that stores the replicated logs. Each setting
 * overrides the corresponding part of the server's URL.
 */
export interface EngineAccess {
  readonly engineUser?: string | undefined;
  readonly enginePassword?: string | undefined;
  /** A file that contains the password. It is read only if `enginePassword` is not set. */
  readonly enginePasswordFile?: string | undefined;
  /** The certificate of the CA that signed the server's certificate. This file and the next two are in PEM format. */
  readonly engineCaFile?: string | undefined;
  /** The client certificate that this process presents if the server requests one. */
  readonly engineCertFile?: string | undefined;
  readonly engineKeyFile?: string | undefined;
}
