import { type IncomingHttpHeaders, type IncomingMessage, Agent, request as httpRequest } from 'node:http';
import { Agent as TlsAgent, request as httpsRequest } from 'node:https';
import { splitMemberUrl } from '../../../primitives/member-rules.js';
import { inBackground } from '../../../primitives/tracing.js';
import type { CallAuthenticator } from '../../../wire/signing/call-authenticator.js';
import { type CallerAuth, sendSigned } from '../../../wire/signing/signature.js';
import { socketHeaders } from '../../http/process-socket.js';
import { parseJsonFields } from '../../../primitives/parse-json.js';

/** The maximum number of connections to one member. Further requests wait for a free connection. */
const connectionsMax = 128;
const responseBytesMax = 32 * 1024 * 1024;

export interface MemberAddress {
  readonly id: string;
  readonly url: string;
  /** A local socket to connect to in place of the host and port of `url`. */
  readonly socketPath?: string | undefined;
}

export interface MemberRequest {
  readonly method: 'GET' | 'POST';
  /** The path and query string, relative to the member's URL. */
  readonly route: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
}

export interface MemberResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** The parsed JSON body. It is empty if the body is not a JSON object, as with the error page of a proxy. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/**
 * Sends signed requests to one member over keep-alive connections. The requests have no timeout, and `close` aborts
 * them.
 */
export class MemberRequests {
  private readonly agent: Agent;
  private readonly origin: string;
  private isClosed = false;

  constructor(
    private readonly auth: CallAuthenticator | 'none',
    private readonly member: MemberAddress,
    private readonly callerAuth: CallerAuth,
  ) {
    const { origin, host } = new URL(member.url);
    this.origin = member.socketPath === undefined ? origin : `http://${host}`;
    this.agent = new (this.isTls ? TlsAgent : Agent)({ keepAlive: true, maxSockets: connectionsMax });
  }

  async send({ method, route, headers, body = Buffer.alloc(0) }: MemberRequest): Promise<MemberResponse> {
    const call = { method, path: splitMemberUrl(this.member.url).path + route, receiver: this.member.id, body };
    return sendSigned(this.callerAuth, this.member, call, (signature) =>
      this.exchange(call, { ...headers, ...signature }),
    );
  }

  close(): void {
    this.isClosed = true;
    // Abort the queued requests first, because after `agent.destroy()` the agent would open new connections for them.
    for (const waiting of Object.values(this.agent.requests)) for (const request of waiting ?? []) request.destroy();
    this.agent.destroy();
  }

  private get isTls(): boolean {
    return this.origin.startsWith('https:');
  }

  private async exchange(
    { method, path, body }: { readonly method: string; readonly path: string; readonly body: Buffer },
    headers: Record<string, string>,
  ): Promise<MemberResponse> {
    if (this.isClosed) throw new Error('the connection was abandoned');
    const { socketPath } = this.member;
    const admission = socketPath === undefined ? {} : socketHeaders(this.auth, socketPath);
    const options = { method, headers: { ...headers, ...admission }, agent: this.agent, socketPath };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const send = this.isTls ? httpsRequest : httpRequest;
      const request = inBackground(() => send(this.origin + path, options, resolve));
      request.on('error', reject).on('close', () => reject(new Error('the connection was closed')));
      request.end(body);
    });
    return { status: response.statusCode ?? 0, headers: response.headers, fields: await fieldsIn(response) };
  }
}

async function fieldsIn(response: IncomingMessage): Promise<MemberResponse['fields']> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > responseBytesMax) throw new Error(`the response has more than ${responseBytesMax} bytes`);
    chunks.push(chunk);
  }
  return parseJsonFields(Buffer.concat(chunks).toString());
}
