import { describe, expect, it } from '@jest/globals';
import { Prng } from '@quorumkit/raft/testing';
import { packetOf, type Body } from '../packet.js';
import { Services } from './services.js';

type SendRequest = (from: string, body: Body, nowMs?: number) => Body;

function open(to: string, seed = 1): SendRequest {
  const services = new Services(new Prng(seed));
  return (from, body, nowMs = 0) => services.serve(packetOf({ from, to }, { key: 'x', ...body }), nowMs).body;
}

const seeds = Array.from({ length: 100 }, (_unused, seed) => seed);
const read = { type: 'read' };
const write = (value: unknown): Body => ({ type: 'write', value });
const cas = (from: unknown, to: unknown): Body => ({ type: 'cas', from, to });

/** Runs `script` against a new instance of the service for each random seed, and returns the distinct results. */
function resultsOf(service: string, script: (request: SendRequest) => unknown): Set<unknown> {
  return new Set(seeds.map((seed) => script(open(service, seed))));
}

describe('the linearizable Maelstrom service lin-kv', () => {
  it('creates a missing key on cas only with create_if_not_exists, and never on read', () => {
    const request = open('lin-kv');

    expect(request('n0', cas(0, 1))['code']).toBe(20);
    expect(request('n0', { ...read, create_if_not_exists: true })['code']).toBe(20);
    expect(request('n0', { ...cas(0, 1), create_if_not_exists: true })['type']).toBe('cas_ok');
    expect(request('n1', { ...cas(0, 2), create_if_not_exists: true })['code']).toBe(22);
  });

  it('ignores the order of fields in a key, and distinguishes 1 from "1"', () => {
    const request = open('lin-kv');

    request('n0', { ...write(5), key: { a: 1, b: 2 } });

    expect(request('n1', { ...read, key: { b: 2, a: 1 } })['value']).toBe(5);
    expect(request('n1', { ...read, key: { b: 2, a: '1' } })['code']).toBe(20);
  });

  it('does not round 64-bit integers', () => {
    const services = new Services(new Prng(1));
    const request = (fields: string): string => {
      const line = `{"body":{"key":1,"msg_id":9007199254740993,${fields}}}`;
      return services.serve({ from: 'n0', src: 'n0', to: 'lin-kv', body: {}, line }, 0).line;
    };
    const value = '[1700000000000000001,"1700000000000000001",0.1234567890123456]';

    request(`"type":"write","value":${value}`);

    expect(request('"type":"read"')).toContain(`"value":${value},"in_reply_to":9007199254740993`);
    expect(request(`"type":"cas","from":${value.replace('01,', '02,')},"to":1`)).toContain('"code":22');
  });
});

describe('the sequentially consistent Maelstrom service seq-kv', () => {
  it('may serve a stale value to a node other than the writer', () => {
    const values = resultsOf('seq-kv', (request) => {
      for (const value of [1, 2]) request('n0', write(value));
      return request('n1', read)['value'];
    });

    expect(values).toEqual(new Set([undefined, 1, 2]));
  });

  it("may order a write before another node's earlier cas, so that the write has no visible effect", () => {
    const values = resultsOf('seq-kv', (request) => {
      request('n0', write(1));
      if (request('n1', cas(1, 2))['type'] !== 'cas_ok') return 1;
      request('n0', write(1));
      request('n1', { ...write(1), key: 'barrier' });
      return request('n1', read)['value'];
    });

    expect(values).toEqual(new Set([1, 2]));
  });

  it('never shows a node an older state than it has already seen, even across keys, and eventually shows the newest', () => {
    for (const seed of seeds) {
      const request = open('seq-kv', seed);
      for (let value = 1; value <= 20; value += 1)
        for (const key of ['x', 'y']) request('n0', { ...write(value), key });

      const seen = seeds.map((turn) => {
        const value = Number(request('n1', { ...read, key: turn % 2 === 0 ? 'y' : 'x' })['value']);
        return turn % 2 === 0 ? [2 * value, 2 * value + 1] : [2 * value - 1, 2 * value];
      });

      seen.reduce((floor, [first = 0, last = 0]) => {
        expect(last).toBeGreaterThanOrEqual(floor);
        return Math.max(floor, first);
      }, 0);
      expect(request('n1', read)['value']).toBe(20);
    }
  });

  it('lets a node read its own write, and lets only one of two cas requests from the same value succeed', () => {
    const results = resultsOf('seq-kv', (request) => {
      request('n0', write(1));
      request('n1', { ...write(1), key: 'barrier' });
      return [request('n0', cas(1, 2))['type'], request('n1', cas(1, 3))['code'], request('n0', read)['value']].join();
    });

    expect(results).toEqual(new Set(['cas_ok,22,2']));
  });
});

describe('the last-write-wins Maelstrom service lww-kv', () => {
  it('does not guarantee that a node reads its own write', () => {
    const values = resultsOf('lww-kv', (request) => {
      request('n0', write(1));
      return request('n0', read)['value'];
    });

    expect(values).toEqual(new Set([undefined, 1]));
  });

  it('may let two cas requests from the same value both succeed', () => {
    const results = resultsOf('lww-kv', (request) => {
      request('n0', write(1));
      return [request('n0', cas(1, 2), 9000)['type'], request('n1', cas(1, 3), 9000)['type']].join();
    });

    expect(results).toContain('cas_ok,cas_ok');
  });

  it('converges on one of two nearly simultaneous writes, not always the later one', () => {
    const results = resultsOf('lww-kv', (request) => {
      request('n0', write(1), 0);
      request('n0', write(2), 1);
      return [...new Set(seeds.map(() => request('n1', read, 9000)['value']))].join();
    });

    expect(results).toEqual(new Set(['1', '2']));
  });
});

it('the Maelstrom timestamp service lin-tso returns increasing timestamps to all nodes, and rejects other requests', () => {
  const request = open('lin-tso');

  expect(['n0', 'n1', 'n0'].map((node) => request(node, { type: 'ts' })['ts'])).toEqual([0, 1, 2]);
  expect(request('n0', read)['code']).toBe(10);
});
