import type { Prng, VirtualClock } from '@quorumkit/raft/testing';
import { outcomeOf, type Call } from './history.js';
import { packetOf, type Body, type Packet } from './packet.js';
import type { Fail } from './promises.js';

const timeoutMs = 1000;
const thinkMsMax = 100;
const backOffMsMax = 800;
/** Checking a key costs twice as much with each call that is open at one time, so keys take turns. */
const limitsPerKey = { answers: 100, open: 9, lastReads: 3 };

const clientsPerNode = 3;

interface Client {
  readonly name: string;
  readonly node: string;
  /** Never held up by a write that cannot commit, so it is the one to get stale values from a deposed leader. */
  readonly onlyReads: boolean;
}

/** The workload `lin-kv`. No value is written twice, so a read names its write. */
export class Clients {
  readonly calls: Call[] = [];
  readonly all: readonly Client[];
  /** `first`: writes until one succeeds. `last`: reads every key once more. */
  phase: 'first' | 'mixed' | 'last' = 'first';
  /** Keys that have had no read in the last phase. */
  readonly unread = new Set<number>();
  private readonly waiting = new Map<Call, () => void>();
  private readonly lastReads = new Map<Call, number>();
  private callsOfKey: Call[] = [];
  private lastSeen = 0;

  constructor(
    nodes: readonly string[],
    private key: number,
    private readonly around: {
      readonly clock: VirtualClock;
      readonly prng: Prng;
      readonly send: (packet: Packet) => void;
      readonly fail: Fail;
    },
  ) {
    this.all = nodes.flatMap((node, at) =>
      Array.from({ length: clientsPerNode }, (_unused, offset) => ({
        name: `c${at * clientsPerNode + offset + 1}`,
        node,
        onlyReads: offset === 0,
      })),
    );
  }

  /** All clients may make their last reads of one key at once. Leaving reads out never makes a history wrong. */
  get history(): readonly Call[] {
    const counts = new Map<number, number>();
    return this.calls.filter((call) => {
      const key = this.lastReads.get(call);
      if (key === undefined || outcomeOf(call) !== 'answered') return true;
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      return count <= limitsPerKey.lastReads;
    });
  }

  start(): void {
    for (const client of this.all) this.ask(client);
  }

  /** An answer counts also when its client has stopped waiting. */
  receive({ from, to, body, line }: Packet): void {
    const { in_reply_to: id, type, code } = body;
    const call = typeof id === 'number' ? this.calls[id - 1] : undefined;
    const refuse = (why: string): void =>
      this.around.fail('Protocol', `${from} sent ${line.slice(0, 200)}, ${why}`, from);
    if (call?.client !== to) return refuse(`whose in_reply_to is no msg_id of ${to}`);
    const expected = `${call.request['type']}_ok`;
    if (type !== expected && !(type === 'error' && Number.isInteger(code)))
      return refuse(`which is neither ${expected} nor an error with a code`);
    if (call.answer !== undefined) return;
    call.answer = { body, atMs: this.around.clock.now };
    const seen = body['value'] ?? call.request['value'] ?? call.request['to'];
    if (type === expected && typeof seen === 'number') this.lastSeen = seen;
    if (type === 'write_ok' && this.phase === 'first') this.phase = 'mixed';
    if (outcomeOf(call) === 'answered') this.unread.delete(this.lastReads.get(call) ?? -1);
    this.waiting.get(call)?.();
  }

  private ask(client: Client): void {
    const { name, node } = client;
    const { clock, prng, send } = this.around;
    const request = this.draw(client);
    const call: Call = { client: name, node, request, sentMs: clock.now };
    this.calls.push(call);
    this.callsOfKey.push(call);
    if (this.phase === 'last') this.lastReads.set(call, request.key);
    else this.unread.add(request.key);
    const goOn = (): void => {
      const pauseMsMax = outcomeOf(call) === 'refused' ? backOffMsMax : thinkMsMax;
      if (this.waiting.delete(call)) clock.after(prng.between(1, pauseMsMax), () => this.ask(client));
    };
    this.waiting.set(call, goOn);
    clock.after(timeoutMs, goOn);
    send(packetOf({ from: call.client, to: node }, { ...request, msg_id: this.calls.length }));
  }

  private draw({ onlyReads }: Client): Body & { readonly key: number } {
    const { prng } = this.around;
    if (this.phase === 'last')
      return { type: 'read', key: [...this.unread][this.calls.length % this.unread.size] ?? this.key };
    const answers = this.callsOfKey.filter((call) => outcomeOf(call) === 'answered');
    const open = this.callsOfKey.filter((call) => outcomeOf(call) === 'unknown');
    if (answers.length >= limitsPerKey.answers || open.length >= limitsPerKey.open) {
      this.key += 1;
      this.callsOfKey = [];
    }
    const { key } = this;
    const value = this.calls.length + 1;
    if (onlyReads) return { type: 'read', key };
    if (this.phase === 'first' || prng.chance(0.4)) return { type: 'write', key, value };
    return prng.chance(0.5) ? { type: 'cas', key, from: this.lastSeen, to: value } : { type: 'read', key };
  }
}
