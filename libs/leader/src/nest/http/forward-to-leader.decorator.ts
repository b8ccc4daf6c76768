import { SetMetadata } from '@nestjs/common';

export const forwardToLeaderMetadata = Symbol.for('@quorumkit/leader:forward-to-leader');

/** The options of `@ForwardToLeader()`. */
export interface ForwardOptions {
  /** How long to wait for the leader to begin its response, in ms. Default: 30000. */
  readonly timeoutMs?: number;
}

export interface ForwardMetadata {
  readonly group: string | undefined;
  readonly options: ForwardOptions;
}

/**
 * Forwards the requests of a controller or handler to the leader. A follower relays the request unchanged and returns
 * the leader's response. Forwarding happens before guards and pipes, so those run on the leader.
 *
 * The leader's application sees the client's `Host`, which travels with a MAC under the group's secret. With
 * `auth: 'none'`, or an `auth` without `deriveKey`, it sees its own address. Nest's CSRF protection then needs
 * `trustedOrigins` on a site without HTTPS.
 *
 * The handler never runs on a follower. If no leader is known, the request waits up to 2 s for one and is then rejected
 * with 503.
 *
 * A request is forwarded only once. Status 503 means that it certainly did not reach the leader, and 504 means that its
 * outcome is unknown. A forwarded request that arrives at a follower is rejected with 421 or 503.
 *
 * Resolvers, message handlers and jobs have no HTTP route, so using the decorator on those stops the startup with an
 * `InvalidOptionsError`.
 *
 * Each instance needs a URL that reaches only that instance. If the leader announces the follower's own address from
 * another machine, as on Cloud Run, the request is rejected with 503 and the follower logs the cause.
 *
 * On PostgreSQL and etcd, processes on one machine can share a port. Each process therefore also listens on a local
 * socket named `quorumkit-<boot id>`, through which the others forward requests. It is an abstract socket on Linux, a
 * named pipe on Windows, and a file in the temporary directory elsewhere. The socket serves the application's routes
 * without TLS, and the application sees the client address `127.0.0.1`.
 *
 * Any local process can connect to that socket, so a request must prove knowledge of the group's secret, or it is
 * rejected with 503. The secret itself is not sent. No proof is needed if the application listens on a TCP port without
 * TLS, because a local process could send the same request to that port. If the application uses TLS or a Unix socket,
 * and `auth` has no `deriveKey` or there is no secret, the local socket is not opened. Processes that share a port then
 * cannot forward requests reliably.
 */
export function ForwardToLeader(options?: ForwardOptions): ClassDecorator & MethodDecorator;
/**
 * Forwards the requests of a controller or handler to the leader of the named group. Use this form if several groups
 * are configured.
 */
export function ForwardToLeader(group?: string, options?: ForwardOptions): ClassDecorator & MethodDecorator;
export function ForwardToLeader(
  ...parts: [ForwardOptions?] | [string?, ForwardOptions?]
): ClassDecorator & MethodDecorator {
  const [group, options = {}] = (typeof parts[0] === 'object' ? [undefined, parts[0]] : parts) as [
    string | undefined,
    ForwardOptions?,
  ];
  return SetMetadata(forwardToLeaderMetadata, { group, options } satisfies ForwardMetadata);
}
