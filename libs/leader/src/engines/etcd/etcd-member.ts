import type { Dispatcher } from 'undici/index.js';
import type { EtcdEndpoint } from './etcd-address.js';
import { type EtcdCredentials, type EtcdPasswordFile, passwordOf } from './etcd-credentials.js';
import { EtcdError, failedConnection, grpcCodes, isTokenRejection, rejectedCallError } from './etcd-error.js';
import type { CallLimit, EtcdTimeouts } from './etcd-timeouts.js';
import { EtcdToken } from './etcd-token.js';

export interface EtcdMemberOptions {
  readonly dispatcher: Dispatcher;
  readonly callMs: number;
  readonly timeouts: EtcdTimeouts;
  readonly credentials: EtcdCredentials | EtcdPasswordFile | undefined;
  readonly hasCertificate: boolean;
  /** The prefix of all keys that this process reads and writes. */
  readonly keys: string;
}

/**
 * With this header, a member that is partitioned from its cluster fails a request immediately instead of letting it
 * hang.
 */
const wantsLeader = { 'grpc-metadata-hasleader': 'true' };

/** A client for one etcd member. It uses the JSON gateway, which every member provides by default. */
export class EtcdMember {
  private readonly token: EtcdToken;
  private wasReached = false;

  constructor(
    readonly endpoint: EtcdEndpoint,
    private readonly options: EtcdMemberOptions,
  ) {
    this.token = new EtcdToken(() => this.authenticate());
  }

  /** @throws EtcdError if the call fails. */
  call<Body>(path: string, body: object, limit?: CallLimit): Promise<Body> {
    if (limit === undefined) return this.options.timeouts.run(path, (own) => this.call(path, body, own));
    return this.withToken((token) => this.responseTo<Body>(path, { body, token, ...limit }));
  }

  /** Sends a GET request to a path that requires no authentication. */
  get<Body>(path: string): Promise<Body> {
    return this.options.timeouts.run(path, (limit) => this.responseTo(path, limit));
  }

  /**
   * Yields the lines of a streaming response. It throws if no data arrives for `silenceMs`, because the server may have
   * disappeared without closing the connection.
   */
  async *lines(path: string, body: object, limits: { signal: AbortSignal; silenceMs: number }): AsyncGenerator<string> {
    const { signal, silenceMs: bodyTimeout } = limits;
    const token = await this.token.get();
    const response = await this.request(path, { body, token, signal, bodyTimeout });
    let rest = '';
    for await (const part of response.body.setEncoding('utf8')) {
      const lines = (rest + String(part)).split('\n');
      rest = lines.pop() ?? '';
      yield* lines.filter((line) => line !== '');
    }
  }

  /**
   * Discards the current token, so that the next call fetches a new one. Use it when etcd rejects the token outside
   * `call`, as in a watch.
   */
  renewToken(): void {
    this.token.drop();
  }

  /**
   * Runs a request with the current token. If etcd rejects the token, the request had no effect, and is retried once
   * with a new token.
   */
  private async withToken<Result>(send: (token: string | undefined) => Promise<Result>): Promise<Result> {
    const used = this.token.get();
    try {
      return await send(await used);
    } catch (error) {
      const mayHelp = this.options.credentials !== undefined && error instanceof EtcdError;
      if (!mayHelp || !isTokenRejection(error.message)) throw error;
      this.token.drop(used);
      return await send(await this.token.get());
    }
  }

  private async authenticate(): Promise<string | undefined> {
    const { credentials, timeouts } = this.options;
    if (credentials === undefined) return undefined;
    const body = { name: credentials.username, password: this.passwordOf(credentials) };
    try {
      const path = '/v3/auth/authenticate';
      const { token } = await timeouts.run(path, (limit) =>
        this.responseTo<{ readonly token: string }>(path, { body, ...limit }),
      );
      return token;
    } catch (error) {
      // Authentication is disabled on the server. Some etcd releases then reject every token, so none is sent.
      if (error instanceof EtcdError && error.code === grpcCodes.failedPrecondition) return undefined;
      throw error;
    }
  }

  private passwordOf(credentials: EtcdCredentials | EtcdPasswordFile): string {
    try {
      return passwordOf(credentials);
    } catch (cause) {
      throw new EtcdError(this.endpoint, `was not contacted: ${(cause as Error).message}`, undefined, { cause });
    }
  }

  private async responseTo<Body>(path: string, call: EtcdCall): Promise<Body> {
    const { statusCode, body } = await this.request(path, call);
    const text = await body.text().catch((error: unknown) => this.fail(error, call.ms));
    if (statusCode !== 200) throw rejectedCallError(statusCode, text, this.context);
    try {
      return JSON.parse(text) as Body;
    } catch (cause) {
      const problem = `sent a response that is not an etcd response (${text.trim().slice(0, 100)}): is another service listening at this address?`;
      throw new EtcdError(this.endpoint, problem, undefined, { cause });
    }
  }

  private async request(path: string, call: EtcdCall): Promise<Dispatcher.ResponseData> {
    const { body, token, ms, ...options } = call;
    const { endpoint } = this;
    const response = await this.options.dispatcher
      .request({
        origin: endpoint.origin,
        path: `${endpoint.path}${path}`,
        method: body === undefined ? 'GET' : 'POST',
        headers: { 'content-type': 'application/json', ...wantsLeader, ...(token && { authorization: token }) },
        body: body && JSON.stringify(body),
        ...options,
      })
      .catch((error: unknown) => this.fail(error, ms));
    this.wasReached = true;
    return response;
  }

  private fail(cause: unknown, callMs = this.options.callMs): never {
    const { wasReached } = this;
    throw failedConnection(cause, { ...this.context, wasReached, callMs });
  }

  private get context(): Parameters<typeof rejectedCallError>[2] {
    const { credentials, hasCertificate, keys } = this.options;
    return { endpoint: this.endpoint, username: credentials?.username, hasCertificate, keys };
  }
}

interface EtcdCall extends Pick<Dispatcher.RequestOptions, 'signal' | 'bodyTimeout'> {
  /** The timeout that `signal` enforces, for error messages. */
  readonly ms?: number;
  readonly body?: object;
  readonly token?: string | undefined;
}
