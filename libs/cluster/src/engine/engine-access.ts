/** How to get at the server that keeps a store's groups. Each goes before what the address says. */
export interface EngineAccess {
  readonly engineUser?: string | undefined;
  readonly enginePassword?: string | undefined;
  /** Read where the password itself is not given. */
  readonly enginePasswordFile?: string | undefined;
  /** Of the authority that signed the server's certificate, in PEM, as the two below. */
  readonly engineCaFile?: string | undefined;
  /** What this process shows to a server that asks for a certificate. */
  readonly engineCertFile?: string | undefined;
  readonly engineKeyFile?: string | undefined;
}
