import type { GroupConfig } from '../../../group/options/parse-group-options.js';
import { splitMemberUrl } from '../../../primitives/member-rules.js';
import { parseJsonFields } from '../../../primitives/parse-json.js';
import { inBackground } from '../../../primitives/tracing.js';
import { Pool } from '../../../primitives/undici.js';
import { type CallerAuth, type Receiver, sendSigned } from '../../../wire/signing/signature.js';
import { newNonce } from '../../../wire/stream/handshake.js';
import { socketHeaders } from '../../http/process-socket.js';
import { type ServiceResponse, seal, serviceCallKeys, serviceCallPath, unseal } from './service-call.js';

/** The maximum number of connections to the leader. Further requests wait for a free connection. */
const connectionsMax = 128;
const responseBytesMax = 32 * 1024 * 1024;

export interface CalledLeader extends Receiver {
  /** A local socket to connect to in place of the host and port of `url`. */
  readonly socketPath?: string | undefined;
  readonly term: number;
}

export type ServiceOutcome =
  | { readonly kind: 'answered'; readonly head: string; readonly body: Buffer }
  /** The leader has reported that it does not provide the requested service. */
  | { readonly kind: 'absent' };

/** Calls a `StreamService` of the leader by POST. The service may receive a call more than once, and in any order. */
export class ServiceCaller {
  private readonly pool: Pool;

  /** @param service - The URL path that identifies the `StreamService` on the leader. */
  constructor(
    private readonly config: GroupConfig,
    private readonly service: string,
    private readonly leader: CalledLeader,
    private readonly callerAuth: CallerAuth,
  ) {
    const { url, socketPath } = leader;
    const { origin, host } = new URL(url);
    this.pool = new Pool(socketPath === undefined ? origin : `http://${host}`, {
      connections: connectionsMax,
      allowH2: false,
      connect: { socketPath, timeout: 0 },
      headersTimeout: 0,
      bodyTimeout: 0,
      maxResponseSize: responseBytesMax,
    });
  }

  /**
   * Calls the service. Rejects if no authenticated response arrives, in which case the service may still have handled
   * the call. There is no timeout: only `close` ends the wait.
   */
  async call(body: Uint8Array): Promise<ServiceOutcome> {
    const encoded = Buffer.from(body).toString('base64');
    let response = await this.post(encoded);
    while (response.kind === 'pending') response = await this.post(encoded);
    if (response.kind === 'answered') return { ...response, body: Buffer.from(response.body, 'base64') };
    if (response.leadsIn === this.leader.term) return { kind: 'absent' };
    throw new Error(`the process that responded does not lead in term ${this.leader.term}`);
  }

  close(): void {
    void this.pool.destroy();
  }

  private async post(body: string): Promise<ServiceResponse> {
    const [key] = serviceCallKeys(this.config);
    if (key === undefined) throw new Error(`the auth of group ${this.config.name} has no deriveKey`);
    const nonce = newNonce();
    const { status, text } = await this.send(
      Buffer.from(JSON.stringify(seal(key, { service: this.service, nonce, body }))),
    );
    const fields = parseJsonFields(text);
    const response = unseal<ServiceResponse>(key, fields, nonce);
    if (response !== undefined) return response;
    const detail = typeof fields['detail'] === 'string' ? `: ${fields['detail']}` : " without the group's signature";
    throw new Error(`POST ${serviceCallPath} returned ${status}${detail}`);
  }

  private send(body: Buffer): Promise<{ readonly status: number; readonly text: string }> {
    const { config, leader } = this;
    const path = `${splitMemberUrl(leader.url).path}${serviceCallPath}?group=${config.name}`;
    const admission = leader.socketPath === undefined ? {} : socketHeaders(config.auth, leader.socketPath);
    return sendSigned(this.callerAuth, leader, { method: 'POST', path, body }, (signature) => {
      // Send the JSON as binary, so that the size limit of the application's JSON parser does not apply.
      const headers = { 'content-type': 'application/octet-stream', ...signature, ...admission };
      return inBackground(() => this.pool.request({ method: 'POST', path, headers, body }));
    });
  }
}
