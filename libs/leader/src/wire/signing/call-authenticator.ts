/** HTTP headers in the form in which Node.js provides them. */
export type CallHeaders = Readonly<Record<string, string | string[] | undefined>>;

/** An outgoing call that is passed to `CallAuthenticator.sign`. */
export interface CallToSign {
  readonly method: string;
  readonly path: string;
  readonly receiver: string;
  readonly body: Uint8Array;
  /** If true, a 401 response causes the call to be signed again and resent once. */
  readonly isRepeatable?: boolean;
  /**
   * Set when a call is signed again after a 401 response. It contains that response's `WWW-Authenticate` header, or an
   * empty string if there was none. If a new signature would not help, return no headers from `sign`, and the call is
   * not resent.
   */
  readonly refusedWith?: string;
}

/**
 * Authenticates calls between members, and calls from a `LeaderDirectory`. Implement this interface to use your own
 * authentication scheme, and pass the object as the `auth` option of a group. Only `sign` is required.
 * {@link sharedSecret} returns the built-in implementation.
 */
export interface CallAuthenticator {
  /**
   * Whether `verify` reads the request body. The default is `true`, which needs the exact bytes of JSON bodies, so
   * create the application with `NestFactory.create(AppModule, { rawBody: true })`.
   */
  readonly verifiesBody?: boolean;
  /** Returns the headers to add to an outgoing call. `call.receiver` is the id of the member that is being called. */
  sign(call: CallToSign): Record<string, string>;
  /**
   * Verifies an incoming call, and throws if it must be rejected. The response then has status 401, and the error's
   * `wwwAuthenticate` property becomes its `WWW-Authenticate` header.
   *
   * Omit this method if a guard of your application verifies every call before it reaches this package.
   */
  verify?(call: {
    readonly method: string;
    readonly path: string;
    readonly headers: CallHeaders;
    readonly body: Uint8Array;
  }): void;
  /**
   * Returns a 32-byte key for the given purpose. Each purpose must have a different key, and only processes that can
   * sign calls for this group may be able to derive it.
   *
   * With this method, members communicate over streams, on which both sides prove their identity once and each message
   * is authenticated. Without it, members send each message as a separate, signed HTTP request.
   */
  deriveKey?(purpose: string): Uint8Array;
  /** Like `deriveKey`, but derives the key from the second secret that is accepted from callers during a rotation. */
  deriveSecondKey?(purpose: string): Uint8Array;
  /**
   * Public identifiers of the accepted secrets. The first one identifies the secret that signs outgoing calls. On
   * PostgreSQL and etcd, a process fails at startup if the last leader's fingerprint is not in this list. If the
   * property is omitted, this check is skipped.
   */
  readonly fingerprints?: readonly string[];
}
