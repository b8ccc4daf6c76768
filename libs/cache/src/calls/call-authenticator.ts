/** A call that is about to be sent. `path` is the request target: path and query, percent-encoded. */
export interface OutgoingCall {
  readonly method: string;
  readonly path: string;
  /** The name by which the receiving service identifies itself. */
  readonly receiver: string;
  readonly body: Uint8Array;
  /** If true, a 401 response causes the call to be signed again and sent one more time. */
  readonly isRepeatable?: boolean;
  /**
   * Set only when a call is signed again after a 401 response. It contains that response's `WWW-Authenticate` header,
   * or an empty string if there was none.
   */
  readonly refusedWith?: string;
}

/** A call that was received and has to be verified. */
export interface IncomingCall {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Uint8Array;
}

/**
 * Signs and verifies the HTTP calls between the service that owns the data and its subscribers. The package includes no
 * implementation, so provide the one that your services share.
 *
 * A malformed call receives 400, and an unauthenticated call receives 401. Both responses are problem details, and
 * neither call changes anything.
 *
 * With `auth: 'none'`, a DELETE request to a subscriber must carry the _capability_, a random token that the subscriber
 * gave to the owner when it registered.
 */
export interface CallAuthenticator {
  /**
   * Returns the headers to add to an outgoing call.
   *
   * After a 401 response, this method is called once more, with the response's `WWW-Authenticate` header in
   * `call.refusedWith`. Return no headers then if a second attempt would be rejected too.
   */
  sign(call: OutgoingCall): Record<string, string>;
  /**
   * Throws if an incoming call is not authentic. The caller then receives 401, with the error's `wwwAuthenticate`
   * property as the `WWW-Authenticate` header.
   *
   * The method runs in a guard on the package's routes, and needs an application that was created with `rawBody: true`.
   * Omit it if a guard of the host application already verifies every call on that listener, because a second check of
   * the same nonce would reject the call.
   */
  verify?(call: IncomingCall): void;
}

/**
 * An authenticator, or `'none'`. Authentication must be disabled explicitly, so that no call is unauthenticated by
 * accident.
 */
export type CallAuthentication = CallAuthenticator | 'none';
