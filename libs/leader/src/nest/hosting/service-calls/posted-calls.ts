import type { Duplex } from 'node:stream';
import { HttpException } from '@nestjs/common';
import type { StreamService } from '../../../wire/stream/hosted-stream.js';
import type { HostedGroup } from '../hosted-group.js';
import { type Sealed, type ServiceCall, type ServiceResponse, seal, serviceCallKeys, unseal } from './service-call.js';
import { problemException } from '../../http/problem-details.js';

/**
 * How long, in ms, a `StreamService` call sent by POST may wait for its result before it gets the response `pending`.
 * This is well below proxy timeouts, such as Envoy's default of 15 s.
 */
const heldMsMax = 5_000;

type Respond = (response: ServiceResponse) => void;

/** Serves `StreamService` calls that arrive as HTTP POST requests, from members without a persistent connection. */
export class PostedCalls {
  isDraining = false;
  private readonly open = new Map<Promise<ServiceResponse>, Respond>();

  constructor(private readonly find: (group: HostedGroup, path: string) => StreamService | undefined) {}

  /**
   * Verifies and serves one call, and returns the signed response.
   *
   * @throws `HttpException` if the process is shutting down, or the signature is invalid.
   */
  async handle(group: HostedGroup, sealed: unknown, connection: Duplex): Promise<Sealed> {
    if (this.isDraining) throw rejection(503, 'This process is shutting down.');
    for (const key of serviceCallKeys(group.config)) {
      const call = unseal<ServiceCall>(key, sealed);
      if (call !== undefined) return seal(key, await this.serve(group, call, connection), call.nonce);
    }
    throw rejection(403, "The call is not signed with this group's secret. Give all members the same secret.");
  }

  /**
   * Rejects new calls, and ends the calls that are still open after `graceMs`, because a server cannot close while
   * requests are open.
   */
  async drain(graceMs: number): Promise<void> {
    this.isDraining = true;
    const timeout = setTimeout(() => this.open.forEach((respond) => respond({ kind: 'pending' })), graceMs);
    await Promise.all(this.open.keys());
    clearTimeout(timeout);
  }

  private async serve(group: HostedGroup, call: ServiceCall, connection: Duplex): Promise<ServiceResponse> {
    const service = this.find(group, call.service);
    if (service === undefined) {
      const { role, term } = group.election.state();
      return { kind: 'absent', leadsIn: role === 'leader' ? term : undefined };
    }
    const { promise: response, resolve: respond } = Promise.withResolvers<ServiceResponse>();
    const held = setTimeout(() => respond({ kind: 'pending' }), heldMsMax).unref();
    this.open.set(response, respond);
    service.serve({
      caller: 'member',
      connection,
      head: '',
      body: Buffer.from(call.body, 'base64'),
      answer: (head, body = new Uint8Array()) =>
        respond({ kind: 'answered', head, body: Buffer.from(body).toString('base64') }),
    });
    await response;
    clearTimeout(held);
    this.open.delete(response);
    return response;
  }
}

function rejection(status: number, why: string): HttpException {
  return problemException(status, `${why} Nothing was done.`, { title: 'Service call rejected' });
}
