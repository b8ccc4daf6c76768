import type { Prng } from '@quorumkit/raft/testing';
import type { Body, Packet } from '../packet.js';
import { applyRequest, notSupported } from '../register.js';
import { identityOf, parseExact, stringifyExact } from './exact-json.js';
import { LastWriteWinsStore } from './last-write-wins-store.js';
import { SequentialStore } from './sequential-store.js';

export const serviceNames: readonly string[] = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];

/** The services that Maelstrom offers to nodes. Each has its own state, and no fault affects them. */
export class Services {
  private readonly linearizable = new Map<string, unknown>();
  private readonly sequential: SequentialStore;
  private readonly lastWriteWins: LastWriteWinsStore;
  private timestamps = 0;

  constructor(prng: Prng) {
    this.sequential = new SequentialStore(prng.fork());
    this.lastWriteWins = new LastWriteWinsStore(prng.fork());
  }

  /** @returns the response, addressed to the `src` of the request. */
  serve({ to: service, src, line }: Packet, nowMs: number): Packet {
    const { body: request } = parseExact(line) as { readonly body: Body };
    const body = { ...this.resultOf(service, { request, src, nowMs }), in_reply_to: request['msg_id'] };
    const response = stringifyExact({ src: service, dest: src, body });
    const { body: parsed } = JSON.parse(response) as { readonly body: Body };
    return { from: service, to: src, src: service, body: parsed, line: response };
  }

  private resultOf(
    service: string,
    { request, src, nowMs }: { readonly request: Body; readonly src: string; readonly nowMs: number },
  ): Body {
    if (service === 'seq-kv') return this.sequential.serve(request, src);
    if (service === 'lww-kv') return this.lastWriteWins.serve(request, nowMs);
    if (service === 'lin-tso') {
      if (request['type'] === 'ts') return { type: 'ts_ok', ts: this.timestamps++ };
      return { type: 'error', code: notSupported, text: 'only ts is supported' };
    }
    const key = identityOf(request['key']);
    const { next, answer: response } = applyRequest(this.linearizable.get(key), request);
    this.linearizable.set(key, next);
    return response;
  }
}
