import type { GroupConfig } from '../../../group/options/parse-group-options.js';
import type { CallerAuth } from '../../../wire/signing/signature.js';
import { newNonce } from '../../../wire/stream/handshake.js';
import { type MemberAddress, MemberRequests } from './member-requests.js';
import { type ServiceResponse, seal, serviceCallKeys, serviceCallPath, unseal } from './service-call.js';

export interface CalledLeader extends MemberAddress {
  readonly term: number;
}

export type ServiceOutcome =
  | { readonly kind: 'answered'; readonly head: string; readonly body: Buffer }
  /** The leader has reported that it does not provide the requested service. */
  | { readonly kind: 'absent' };

/** Calls a `StreamService` of the leader by POST. The service may receive a call more than once, and in any order. */
export class ServiceCaller {
  private readonly requests: MemberRequests;

  /** @param service - The URL path that identifies the `StreamService` on the leader. */
  constructor(
    private readonly config: GroupConfig,
    private readonly service: string,
    private readonly leader: CalledLeader,
    callerAuth: CallerAuth,
  ) {
    this.requests = new MemberRequests(config.auth, leader, callerAuth);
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
    this.requests.close();
  }

  private async post(body: string): Promise<ServiceResponse> {
    const [key] = serviceCallKeys(this.config);
    if (key === undefined) throw new Error(`the auth of group ${this.config.name} has no deriveKey`);
    const nonce = newNonce();
    const { status, fields } = await this.requests.send({
      method: 'POST',
      route: `${serviceCallPath}?group=${this.config.name}`,
      // Send the JSON as binary, so that the size limit of the application's JSON parser does not apply.
      headers: { 'content-type': 'application/octet-stream' },
      body: Buffer.from(JSON.stringify(seal(key, { service: this.service, nonce, body }))),
    });
    const response = unseal<ServiceResponse>(key, fields, nonce);
    if (response !== undefined) return response;
    const detail = typeof fields['detail'] === 'string' ? `: ${fields['detail']}` : " without the group's signature";
    throw new Error(`POST ${serviceCallPath} returned ${status}${detail}`);
  }
}
