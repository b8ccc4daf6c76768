import { describe, expect, it } from '@jest/globals';
import { Prng } from '@quorumkit/raft/testing';
import { VirtualClock } from '@quorumkit/raft/internal/testing';
import { Clients } from './clients.js';
import { checkHistory, outcomeOf } from './history.js';
import { packetOf, type Body, type Packet } from './packet.js';
import { applyRequest } from './register.js';
import { Services } from './services/services.js';
import { Warnings } from './warnings.js';

/** A fake program under test. Returns its response, if any. `apply` runs a request on a correct key-value store. */
type Program = (request: Packet, apply: (body: Body) => Body, nowMs: number) => Body | undefined;

interface Setup {
  readonly seed?: number;
  readonly nodes?: number;
  readonly delayMs?: readonly [number, number];
}

function clientsOf(
  program: Program,
  { seed = 1, nodes = 3, delayMs = [1, 5] }: Setup = {},
): { clock: VirtualClock; clients: Clients; warnings: Warnings; sent: Packet[] } {
  const [clock, prng, values] = [new VirtualClock(), new Prng(seed), new Map<unknown, unknown>()];
  const [warnings, sent] = [new Warnings(), [] as Packet[]];
  const apply = (body: Body): Body => {
    const { next, answer: response } = applyRequest(values.get(body['key']), body);
    values.set(body['key'], next);
    return response;
  };
  const send = (packet: Packet): void => {
    sent.push(packet);
    const response = program(packet, apply, clock.now);
    const reply = packetOf({ from: packet.to, to: packet.from }, { in_reply_to: packet.body['msg_id'], ...response });
    if (response !== undefined) clock.after(prng.between(...delayMs), () => clients.receive(reply));
  };
  const fail = (_promise: string, detail: string): never => {
    throw new Error(detail);
  };
  const names = Array.from({ length: nodes }, (_unused, offset) => `n${offset}`);
  const clients = new Clients(names, 0, { clock, prng, send, fail, warn: warnings.warn });
  return { clock, clients, warnings, sent };
}

function run(program: Program, setup?: Setup): ReturnType<typeof clientsOf> {
  const world = clientsOf(program, setup);
  world.clients.start();
  world.clock.runUntil(4000);
  return world;
}

const correct: Program = ({ body }, apply) => apply(body);
const unavailable = { type: 'error', code: 11 };
const seeds = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

describe('the simulated Maelstrom clients', () => {
  it('produce a history that the linearizability checker can decide, even with seven slow nodes', () => {
    const { clock, clients } = clientsOf(correct, { nodes: 7, delayMs: [500, 1500] });

    clients.start();
    clock.runUntil(1500);
    clients.phase = 'last';
    clock.runUntil(8000);

    expect(clients.unread.size).toBe(0);
    expect(checkHistory(clients.history)).toBeUndefined();
  });

  it('each number their requests (msg_id) from 1', () => {
    const { clients, sent } = run(correct);

    for (const { name } of clients.all) {
      const ids = sent.filter(({ from }) => from === name).map(({ body }) => body['msg_id']);
      expect(ids).toEqual(ids.map((_id, offset) => offset + 1));
    }
  });

  it.each<[string, Body, RegExp]>([
    ['an error without a code', { type: 'error' }, /no integer code/],
    ['an error whose code is text', { type: 'error', code: '11' }, /no integer code/],
    ['an unknown in_reply_to', { type: 'write_ok', in_reply_to: 9999 }, /in_reply_to/],
    ['a missing in_reply_to', { type: 'write_ok', in_reply_to: undefined }, /in_reply_to/],
  ])("treat a request's outcome as unknown after a response with %s, and warn once", (_what, response, text) => {
    const { clients, warnings } = run(() => response);

    expect(new Set(clients.calls.map(outcomeOf))).toEqual(new Set(['unknown']));
    expect(warnings.all.map((warning) => warning.text)).toEqual([expect.stringMatching(text)]);
  });

  it('warn about an extra response field that Maelstrom would reject, and do not warn about a correct program', () => {
    expect(run(({ body }, apply) => ({ ...apply(body), term: 1 })).warnings.all).toHaveLength(1);
    expect(run(correct).warnings.all).toEqual([]);
  });

  it.each<[string, Program]>([
    [
      'ignores the expected value of a cas',
      ({ body }, apply) => apply({ ...body, from: apply({ ...body, type: 'read' })['value'] }),
    ],
    ['creates a missing key on cas', ({ body }, apply) => apply({ ...body, create_if_not_exists: true })],
  ])('produce a non-linearizable history for a program that %s', (_what, program) => {
    expect(checkHistory(run(program).clients.history)?.promise).toBe('Linearizability');
  });

  it.each([
    ['lin-kv', undefined],
    ['seq-kv', 'Linearizability'],
    ['lww-kv', 'Linearizability'],
  ])(
    'find a violation only if the key-value service behind the tested program is not linearizable (service: %s, violation: %s)',
    (service, promise) => {
      const verdicts = seeds.map((seed) => {
        const services = new Services(new Prng(seed));
        const proxy: Program = ({ to, body }, _apply, nowMs) =>
          services.serve(packetOf({ from: to, to: service }, body), nowMs).body;
        return checkHistory(run(proxy, { seed }).clients.history)?.promise;
      });

      expect(new Set(verdicts)).toEqual(new Set([promise]));
    },
  );
});

describe('the liveness probe, which retries until a write, a read and a compare-and-set (cas) have succeeded', () => {
  function probe(program: Program, setup?: Setup): ReturnType<Clients['probe']> {
    const { clock, clients } = clientsOf(program, setup);
    const started = clients.probe();
    clients.start();
    while (started.succeeded.size < 3 && clock.step(20_000));
    return started;
  }

  it.each<[string, Program, Setup]>([
    ['followers reject requests', ({ to, body }, apply) => (to === 'n2' ? apply(body) : unavailable), {}],
    ['followers drop requests', ({ to, body }, apply) => (to === 'n6' ? apply(body) : undefined), { nodes: 7 }],
    ['every response comes after the timeout', correct, { delayMs: [1500, 3000] }],
    ['the election takes 15 s', ({ body }, apply, nowMs) => (nowMs > 15_000 ? apply(body) : unavailable), {}],
  ])('sees every kind of operation succeed when %s', (_what, program, setup) => {
    for (const seed of seeds) {
      const { succeeded, isContradicted } = probe(program, { ...setup, seed });
      expect([succeeded.size, isContradicted]).toEqual([3, false]);
    }
  });

  it.each(['write', 'read', 'cas'])(
    'does not count a %s operation as successful if the tested program rejects it',
    (kind) => {
      const { succeeded } = probe(({ body }, apply) => (body['type'] === kind ? unavailable : apply(body)));

      expect([...succeeded]).not.toContain(kind);
    },
  );

  it('detects that a client cannot read its own write when the tested program mistakes the stored value 0 for a missing key', () => {
    const { isContradicted } = probe(({ body }, apply) => {
      const response = apply(body);
      return response['value'] === 0 ? { type: 'error', code: 20 } : response;
    });

    expect(isContradicted).toBe(true);
  });
});
