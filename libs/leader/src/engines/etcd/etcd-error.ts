import { type EtcdEndpoint, nameOf } from './etcd-address.js';
import { parseJsonFields } from '../../primitives/parse-json.js';

/** The gRPC status codes that this engine distinguishes. etcd includes them in its JSON error responses. */
export const grpcCodes = {
  invalidArgument: 3,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  unauthenticated: 16,
} as const;

export interface EtcdErrorContext {
  readonly endpoint: EtcdEndpoint;
  readonly username: string | undefined;
  /** Whether this process presents a client certificate. */
  readonly hasCertificate: boolean;
  /** The prefix of all keys that this process reads and writes. */
  readonly keys: string;
}

/** A request to an etcd member failed. The message gives the cause, as far as it is known, and the remedy. */
export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  /** Whether the cluster rejected the only copy of the request, so that none can take effect later. */
  isFinal = false;

  constructor(
    readonly endpoint: EtcdEndpoint,
    /** What went wrong, phrased as the rest of a sentence whose subject is the member. */
    readonly problem: string,
    /** The gRPC status code, or undefined if there was no response from etcd itself. */
    readonly code?: number,
    options?: ErrorOptions,
  ) {
    super(`etcd at ${nameOf(endpoint)} ${problem}`, options);
  }

  /** Whether the error applies to the whole cluster, so that every other member would return it too. */
  get isOfCluster(): boolean {
    const { invalidArgument, permissionDenied, resourceExhausted } = grpcCodes;
    return ([invalidArgument, permissionDenied, resourceExhausted] as (number | undefined)[]).includes(this.code);
  }
}

/** Creates the error for a response with an unsuccessful HTTP status. */
export function rejectedCallError(status: number, text: string, context: EtcdErrorContext): EtcdError {
  const fields = parseJsonFields(text);
  const problem = String(fields['message'] ?? fields['error'] ?? text.trim()).slice(0, 300);
  const code = typeof fields['code'] === 'number' ? fields['code'] : undefined;
  const advice = code === undefined && status === 404 ? noJsonInterface : adviceOn(problem, context);
  return new EtcdError(context.endpoint, `responded with ${status}: ${problem}${advice && `. ${advice}`}`, code);
}

/** Creates the error for a request that failed on every member. Members with the same problem share one sentence. */
export function failureOfAll(failures: readonly EtcdError[]): Error {
  const descriptions = [...Map.groupBy(failures, ({ problem }) => problem)].map(
    ([problem, members]) => `etcd at ${members.map(({ endpoint }) => nameOf(endpoint)).join(', ')} ${problem}`,
  );
  return new Error(descriptions.join('; '), { cause: failures[0] });
}

/** Whether etcd rejected a call because of its token. Such a call had no effect, and may succeed with a new token. */
export function isTokenRejection(problem: string): boolean {
  return /invalid auth token|revision of auth store is old|user name is empty/.test(problem);
}

export function isStorageFull(problem: string): boolean {
  return problem.includes('space exceeded');
}

const noJsonInterface =
  'Its JSON gateway is not available: start etcd without --enable-grpc-gateway=false, and configure proxies to forward all paths under /v3/';

function adviceOn(problem: string, { username, keys }: EtcdErrorContext): string {
  if (isStorageFull(problem))
    return 'Its storage is full: compact and defragment it, or raise its quota, then disarm the alarm';
  if (problem.includes('invalid user ID or password'))
    return `There is no user ${username ?? ''} with this password: correct the credentials`;
  if (problem.includes('user name is empty'))
    return 'It requires authentication: set credentials with a username and a password. The name in a client certificate is not accepted as a user';
  if (problem.includes('CommonName of client'))
    return 'When authentication is enabled, its JSON gateway rejects client certificates that have a common name (CN): set tls.certFile to a certificate without one';
  if (problem.includes('permission denied'))
    return `User ${username ?? ''} needs a role with read and write permission for the keys under ${keys}: etcdctl role grant-permission ROLE --prefix=true readwrite ${keys}`;
  if (problem.includes('request is too large')) return 'Raise its --max-request-bytes';
  if (problem.includes('no leader')) return 'It cannot reach a majority of its cluster';
  if (problem.includes('for learner'))
    return 'It is a learner, which only replicates data: use the addresses of voting members';
  return '';
}

/**
 * Marks an error that occurred before the connection was established. Without this mark, a reset during the TLS
 * handshake cannot be distinguished from a later one.
 */
export function whileConnecting(error: Error): Error {
  return Object.assign(error, { wasConnecting: true });
}

/**
 * Creates the error for a request that got no response, or a response that is not HTTP. `wasReached` means that this
 * member has responded before, so its address is known to be correct.
 */
export function failedConnection(
  cause: unknown,
  context: EtcdErrorContext & { readonly wasReached: boolean; readonly callMs: number },
): EtcdError {
  const problem = `does not respond: ${whyNoResponse(cause, context)}`;
  return new EtcdError(context.endpoint, problem, undefined, { cause });
}

function whyNoResponse(
  cause: unknown,
  { endpoint, hasCertificate, wasReached, callMs }: Parameters<typeof failedConnection>[1],
): string {
  const {
    code = '',
    name,
    message,
    wasConnecting = false,
  } = cause as Error & { readonly code?: string; readonly wasConnecting?: boolean };
  if (name === 'TimeoutError' || name === 'AbortError' || code === 'UND_ERR_CONNECT_TIMEOUT')
    return `the request timed out after ${callMs} ms`;
  if (/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/.test(code))
    return `its certificate was issued by an authority that this process does not trust (${message}): set tls.caFile to the authority's certificate`;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `its certificate is for another host name (${message}): use a name that the certificate lists`;
  if (name === 'HTTPParserError' || code.endsWith('NO_APPLICATION_PROTOCOL'))
    return 'it does not serve HTTP/1.1 at this address, which happens when etcd runs with --listen-client-http-urls: use one of those URLs';
  const showsCertificate = hasCertificate
    ? 'rejects the certificate in tls.certFile: use one from an authority that it trusts'
    : 'requires a client certificate: set tls.certFile and tls.keyFile';
  if (/^ERR_SSL_.*ALERT/.test(code)) return `it ${showsCertificate} (${message.slice(0, 200)})`;
  const isTls = endpoint.origin.startsWith('https:');
  const wasClosed = ['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE'].includes(code);
  if (isTls && (/WRONG_VERSION|PACKET_LENGTH/.test(code) || (wasClosed && wasConnecting)))
    return `the TLS handshake failed (${message.slice(0, 200)}): if the server does not use TLS, use etcd:// or http://`;
  if (wasReached || !wasClosed) return message;
  return isTls
    ? `it closed the connection, which may mean that it ${showsCertificate}`
    : 'it closed the connection, which may mean that it requires TLS: if so, use etcds:// or https://';
}
