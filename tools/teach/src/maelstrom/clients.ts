import type { Prng } from '@quorumkit/raft/testing';
import type { VirtualClock } from '@quorumkit/raft/internal/testing';
import { outcomeOf, type Call } from './history.js';
import { packetOf, type Packet } from './packet.js';
import { hasSucceeded, Probe, type Request } from './probe.js';
import type { Fail } from './guarantees.js';
import { deviationOf, secondResponse, unknownRequest } from './response-check.js';
import type { Warn } from './warnings.js';

const timeoutMs = 1000;
const thinkMsMax = 100;
const backOffMsMax = 800;
/**
 * The clients switch to a new key after `answers` responses or at `open` unresolved calls, because each concurrent call
 * doubles the cost of a key's linearizability check. The check includes only `lastReads` of a key's final reads.
 */
const limitsPerKey = { answers: 100, open: 9, lastReads: 3 };

const clientsPerNode = 3;

interface Client {
  readonly name: string;
  readonly node: string;
  /**
   * A read-only client never blocks on a write that cannot commit, so it can get stale values from a deposed leader.
   */
  readonly onlyReads: boolean;
  /** The request with `msg_id` n is at offset n - 1. */
  readonly calls: Call[];
}

/** Clients for Maelstrom's key-value workload. Written values are unique per key, so a read identifies its write. */
export class Clients {
  readonly calls: Call[] = [];
  readonly all: readonly Client[];
  /** `Probe`: checks availability. `mixed`: random operations on a shared key. `last`: a final read of every key. */
  phase: Probe | 'mixed' | 'last' = 'mixed';
  /** The keys that still need their final read at the end of the run. */
  readonly unread = new Set<number>();
  private readonly waiting = new Map<Call, () => void>();
  private readonly lastReads = new Map<Call, number>();
  private readonly probes = new Map<Call, Probe>();
  private key: number;
  private callsOfKey: Call[] = [];
  /** The last two values that the clients observed. Compare-and-set requests use them as the expected value. */
  private seen = { latest: 0, previous: 0 };

  constructor(
    nodes: readonly string[],
    private nextKey: number,
    private readonly around: {
      readonly clock: VirtualClock;
      readonly prng: Prng;
      readonly send: (packet: Packet) => void;
      readonly fail: Fail;
      readonly warn: Warn;
    },
  ) {
    this.key = this.nextKey++;
    this.all = nodes.flatMap((node, at) =>
      Array.from({ length: clientsPerNode }, (_unused, offset) => ({
        // Client numbers start after those of the clients that send `init`, of which there is one per node.
        name: `c${nodes.length + at * clientsPerNode + offset}`,
        node,
        onlyReads: offset === 0,
        calls: [],
      })),
    );
  }

  /**
   * The calls for the linearizability check. At the end of a run, all clients may read one key concurrently, so only a
   * few of those reads are included to keep the check fast. Omitting reads never makes a valid history invalid.
   */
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
    for (const client of this.all) this.request(client);
  }

  /** Starts an availability check in which the clients try every kind of operation. Earlier successes do not count. */
  probe(): Probe {
    return (this.phase = new Probe(() => this.nextKey++));
  }

  /** Records a node's response in the history, even if the client has already timed out. */
  receive({ from, to, body, line }: Packet): void {
    const { clock, fail, warn } = this.around;
    const { in_reply_to: id, type } = body;
    const sent = `${from} sent ${line.slice(0, 200)}`;
    const call = typeof id === 'number' ? this.all.find(({ name }) => name === to)?.calls[id - 1] : undefined;
    if (call === undefined) return warn(unknownRequest, sent);
    if (call.response !== undefined) return warn(secondResponse, sent);
    const expected = `${call.request['type']}_ok`;
    if (type !== expected && type !== 'error') {
      return fail('Protocol', `${sent}, which is neither ${expected} nor an error`, from);
    }
    const deviation = deviationOf(body);
    if (deviation !== undefined) warn(deviation, sent);
    call.response = { body, atMs: clock.now, from };
    this.learnFrom(call);
    this.waiting.get(call)?.();
  }

  private learnFrom(call: Call): void {
    const { request, response } = call;
    const probe = this.probes.get(call);
    probe?.observe(call);
    if (outcomeOf(call) === 'answered') this.unread.delete(this.lastReads.get(call) ?? -1);
    if (!hasSucceeded(call)) return;
    const value = request['value'] ?? request['to'] ?? response?.body['value'];
    if (probe === undefined) {
      if (typeof value === 'number' && value !== this.seen.latest)
        this.seen = { latest: value, previous: this.seen.latest };
    } else if (probe === this.phase) this.unread.add(Number(request['key']));
  }

  private request(client: Client): void {
    const { name, node } = client;
    const { clock, prng, send } = this.around;
    const { phase } = this;
    const request =
      phase === 'mixed'
        ? this.generateMixed(client)
        : phase === 'last'
          ? this.generateLastRead()
          : phase.generate(name);
    const call: Call = { client: name, node, request, msgId: client.calls.length + 1, sentMs: clock.now };
    this.calls.push(call);
    client.calls.push(call);
    if (phase === 'mixed') {
      this.callsOfKey.push(call);
      this.unread.add(request.key);
    } else if (phase === 'last') this.lastReads.set(call, request.key);
    else this.probes.set(call, phase);
    const goOn = (): void => {
      const pauseMsMax = outcomeOf(call) === 'refused' ? backOffMsMax : thinkMsMax;
      if (this.waiting.delete(call)) clock.after(prng.between(1, pauseMsMax), () => this.request(client));
    };
    this.waiting.set(call, goOn);
    clock.after(timeoutMs, goOn);
    send(packetOf({ from: name, to: node }, { ...request, msg_id: call.msgId }));
  }

  private generateLastRead(): Request {
    return { type: 'read', key: [...this.unread][this.calls.length % this.unread.size] ?? this.key };
  }

  private generateMixed({ onlyReads }: Client): Request {
    const { prng } = this.around;
    const responses = this.callsOfKey.filter((call) => outcomeOf(call) === 'answered');
    const open = this.callsOfKey.filter((call) => outcomeOf(call) === 'unknown');
    if (responses.length >= limitsPerKey.answers || open.length >= limitsPerKey.open) {
      this.key = this.nextKey++;
      this.callsOfKey = [];
    }
    const { key, seen } = this;
    const value = this.calls.length + 1;
    if (onlyReads) return { type: 'read', key };
    // Compare-and-set must also be tested where it has to fail: on a missing key, and with an outdated value.
    const isMissing = this.callsOfKey.every((call) => call.request['type'] === 'read' || outcomeOf(call) === 'refused');
    if (prng.chance(isMissing ? 0.2 : 0.4)) return { type: 'write', key, value };
    if (!isMissing && prng.chance(0.5)) return { type: 'read', key };
    return { type: 'cas', key, from: prng.chance(0.3) ? seen.previous : seen.latest, to: value };
  }
}
