import { isResponse, type Packet } from './packet.js';

const messagesRemembered = 40;

/** Infers the leader from the messages between the nodes, because Maelstrom's protocol does not identify one. */
export class LeaderGuess {
  private claim: { readonly node: string; readonly term: number } | undefined;
  private readonly recent: { readonly from: string; readonly to: string; readonly isRequest: boolean }[] = [];

  /**
   * The sender of AppendEntries in the highest term. For a program without such messages, the node that takes part in
   * the most traffic. Undefined while the nodes have not communicated.
   */
  get leader(): string | undefined {
    if (this.claim !== undefined) return this.claim.node;
    const scores = new Map<string, number>();
    for (const { from, to, isRequest } of this.recent) {
      // Requests weigh slightly more, so that of two nodes that talk only to each other, the requester counts as the
      // leader.
      scores.set(from, (scores.get(from) ?? 0) + (isRequest ? 1.01 : 1));
      scores.set(to, (scores.get(to) ?? 0) + 1);
    }
    return [...scores].sort((one, other) => other[1] - one[1])[0]?.[0];
  }

  observe({ from, to, body }: Packet): void {
    const isRequest = !isResponse(body);
    if (this.recent.push({ from, to, isRequest }) > messagesRemembered) this.recent.shift();
    const fields = new Map(Object.entries(body).map(([field, value]) => [field.toLowerCase(), value]));
    const term = fields.get('term');
    const { type } = body;
    const isNamedSo = typeof type === 'string' && /append|heartbeat/i.test(type) && !fields.has('success');
    const isAppend = isRequest && (fields.has('entries') || isNamedSo);
    if (isAppend && typeof term === 'number' && term >= (this.claim?.term ?? term)) this.claim = { node: from, term };
  }
}
