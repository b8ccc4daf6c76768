import { createHmac, createHash } from 'node:crypto';

import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { sessionsMax } from './accepted-calls.js';
import { type CallVerifier, HmacAuthenticator, type IncomingCall } from './hmac-authenticator.js';
import { UnauthenticatedCallError } from './unauthenticated-call-error.js';

const secret = 'correct horse battery staple, many times over';
const dayMs = 24 * 60 * 60 * 1000;

/** A simulated process that has its own wall clock and can be restarted. */
class Machine {
  wallMs: number;
  auth: HmacAuthenticator;
  readonly reported: string[] = [];

  constructor(
    readonly id: string,
    { wallMs = 1_700_000_000_000, key = secret } = {},
  ) {
    this.wallMs = wallMs;
    this.restart = () => {
      const onRefused = (message: string): unknown => this.reported.push(message);
      this.auth = new HmacAuthenticator({ self: id, secret: key, clockMs: () => this.wallMs, onRefused });
    };
    this.auth = new HmacAuthenticator({ self: id, secret: key });
    this.restart();
  }

  readonly restart: () => void;
}

const rejectionBy = (receiver: CallVerifier, call: IncomingCall): UnauthenticatedCallError | undefined => {
  try {
    receiver.verify(call);
    return undefined;
  } catch (error) {
    if (error instanceof UnauthenticatedCallError) return error;
    throw error;
  }
};

/**
 * Sends a call as the transports do: after a 401, it signs the call again and retries once. Returns everything that was
 * sent.
 */
function send(
  from: HmacAuthenticator,
  to: CallVerifier,
  { receiver, body = 'x' }: { receiver: string; body?: string },
): { isAccepted: boolean; sent: IncomingCall[] } {
  const call = { method: 'POST', path: '/debits', receiver, body: Buffer.from(body), isRepeatable: true };
  const first = { ...call, headers: from.sign(call) };
  const rejection = rejectionBy(to, first);
  if (rejection === undefined) return { isAccepted: true, sent: [first] };
  const headers = from.sign({ ...call, refusedWith: rejection.wwwAuthenticate ?? '' });
  if (Object.keys(headers).length === 0) return { isAccepted: false, sent: [first] };
  const second = { ...call, headers };
  return { isAccepted: rejectionBy(to, second) === undefined, sent: [first, second] };
}

describe('HMAC-signed calls between processes', () => {
  it.each([
    ['agree', 0],
    ['differ by a minute', -60_000],
    ['differ by a day', dayMs],
    ['differ by years', -3000 * dayMs],
  ])('are accepted when the clocks %s, after one initial 401 challenge', (_label, aheadMs) => {
    const order = new Machine('order-1');
    const catalog = new Machine('catalog', { wallMs: order.wallMs + aheadMs });

    const tries = [1, 2, 3].map(() => send(order.auth, catalog.auth, { receiver: 'catalog' }));

    expect(tries.map(({ isAccepted, sent }) => [isAccepted, sent.length])).toEqual([
      [true, 2],
      [true, 1],
      [true, 1],
    ]);
  });

  it.each([[-60_000], [-dayMs], [dayMs]])('are still accepted when all clocks jump by %d ms', (stepMs) => {
    const order = new Machine('order-1');
    const catalog = new Machine('catalog');
    send(order.auth, catalog.auth, { receiver: 'catalog' });

    order.wallMs += stepMs;
    catalog.wallMs += stepMs;

    expect(send(order.auth, catalog.auth, { receiver: 'catalog' })).toMatchObject({ isAccepted: true, sent: [{}] });
  });

  it('are rejected when they are replayed, even after a restart with a clock that was set back', () => {
    const order = new Machine('order-1');
    const catalog = new Machine('catalog');
    const { sent } = send(order.auth, catalog.auth, { receiver: 'catalog' });

    const again = sent.map((call) => rejectionBy(catalog.auth, call)?.reason);
    catalog.wallMs -= 3000;
    catalog.restart();
    const later = sent.map((call) => rejectionBy(catalog.auth, call)?.reason);

    expect(again).toEqual(['unchallenged', 'replayed']);
    expect(later).toEqual(['unchallenged', 'unchallenged']);
  });

  it('are rejected when they were modified or sent to another receiver', () => {
    const [order, catalog, other] = [new Machine('order-1'), new Machine('catalog'), new Machine('order-2')];
    send(order.auth, catalog.auth, { receiver: 'catalog' });
    const call = { method: 'POST', path: '/debits', receiver: 'catalog', body: Buffer.from('x'), isRepeatable: true };
    const signed = { ...call, headers: order.auth.sign(call) };

    const changes: Partial<IncomingCall>[] = [{ method: 'PUT' }, { path: '/debits?' }, { body: Buffer.from('y') }];

    expect(changes.map((change) => rejectionBy(catalog.auth, { ...signed, ...change })?.reason)).toEqual(
      changes.map(() => 'bad_signature'),
    );
    expect(rejectionBy(other.auth, signed)?.reason).toBe('wrong_receiver');
    expect(rejectionBy(catalog.auth, signed)).toBeUndefined();
  });

  it('are each accepted only once, even when there are more senders than the receiver can track', () => {
    const catalog = new Machine('catalog');
    const all = Array.from({ length: sessionsMax + 1 }, () =>
      send(new HmacAuthenticator({ self: 'lab', secret }), catalog.auth, { receiver: 'catalog' }),
    );

    // The last sender is one more than the receiver tracks, so the receiver issues a new challenge and rejects the
    // call.
    expect(all.filter(({ isAccepted }) => !isAccepted)).toHaveLength(1);
    expect(send(new HmacAuthenticator({ self: 'lab', secret }), catalog.auth, { receiver: 'catalog' }).isAccepted).toBe(
      true,
    );
    for (const { sent } of all)
      for (const call of sent) expect(rejectionBy(catalog.auth, call)).toBeInstanceOf(UnauthenticatedCallError);
  });

  it('are each accepted exactly once under any sequence of restarts, clock changes and replays', () => {
    const events = fc.array(
      fc.oneof(
        { weight: 5, arbitrary: fc.record({ kind: fc.constant('call' as const), from: fc.nat(1) }) },
        fc.record({ kind: fc.constant('restart' as const), who: fc.nat(2) }),
        fc.record({
          kind: fc.constant('step' as const),
          who: fc.nat(2),
          ms: fc.integer({ min: -10_000, max: 10_000 }),
        }),
        fc.record({ kind: fc.constant('replay' as const), which: fc.nat() }),
      ),
      { maxLength: 60 },
    );

    fc.assert(
      fc.property(events, (story) => {
        const machines = [new Machine('order-1'), new Machine('order-2'), new Machine('catalog')] as const;
        const catalog = machines[2];
        const wire: IncomingCall[] = [];
        for (const event of story) {
          if (event.kind === 'restart') machines[event.who]?.restart();
          else if (event.kind === 'step') (machines[event.who] as Machine).wallMs += event.ms;
          else if (event.kind === 'call') {
            const { isAccepted, sent } = send((machines[event.from] as Machine).auth, catalog.auth, {
              receiver: 'catalog',
            });
            wire.push(...sent);
            expect(isAccepted).toBe(true);
          } else {
            const call = wire[event.which % wire.length];
            if (call !== undefined) expect(rejectionBy(catalog.auth, call)).toBeDefined();
          }
        }
      }),
    );
  });
});

describe('a signed call that is rejected because of a misconfiguration', () => {
  it('reports mismatched cluster secrets in the response, and only once in the caller’s log', () => {
    const catalog = new Machine('catalog', { key: secret.toUpperCase() });
    const order = new Machine('order-2');

    const rejected = send(catalog.auth, order.auth, { receiver: 'order-2' });
    send(catalog.auth, order.auth, { receiver: 'order-2' });

    const message =
      'order-2 does not accept the signature of catalog: they have different secrets. Start both with the same CLUSTER_SECRET, or with the same CLUSTER_SECRET_FILE.';
    expect(rejected).toMatchObject({ isAccepted: false, sent: [{}] });
    expect(rejectionBy(order.auth, rejected.sent[0] as IncomingCall)?.message).toBe(`${message} Nothing was done.`);
    expect(catalog.reported).toEqual([message]);
  });

  it('reports a wrong address in the caller’s log when the call reaches another process than intended', () => {
    const order = new Machine('order-2');
    const catalog = new Machine('catalog');

    expect(send(catalog.auth, order.auth, { receiver: 'order-3' }).isAccepted).toBe(false);
    expect(catalog.reported).toEqual([
      'A call of catalog for order-3 reached order-2: the address that catalog has for order-3 is wrong, or order-3 was started with another NODE_ID.',
    ]);
  });
});

/** Signs and verifies calls as a process that supports only signature version 1. */
class Release1 implements CallVerifier {
  private serial = 0;
  private readonly seen = new Set<string>();

  constructor(
    private readonly self: string,
    private readonly wallMs: () => number,
  ) {}

  sign(receiver: string, body: string): IncomingCall {
    const fields = [this.self, receiver, this.wallMs(), 'session-of-old--', ++this.serial];
    const call = { method: 'POST', path: '/debits', headers: {}, body: Buffer.from(body) };
    return { ...call, headers: { authorization: `Toystore-1 ${fields.join(':')}:${this.macOf(call, fields)}` } };
  }

  verify(call: IncomingCall): string {
    const [, fields = '', mac] = /^Toystore-1 (.*):([^:]*)$/.exec(String(call.headers['authorization'])) ?? [];
    const [sender = '', receiver, time, session, serial] = fields.split(':');
    const isFresh = Math.abs(Number(time) - this.wallMs()) <= 5000 && !this.seen.has(`${session}:${serial}`);
    if (receiver !== this.self || !isFresh || mac !== this.macOf(call, fields.split(':')))
      throw new UnauthenticatedCallError('malformed');
    this.seen.add(`${session}:${serial}`);
    return sender;
  }

  private macOf({ method, path, body }: IncomingCall, fields: readonly unknown[]): string {
    const [sender, receiver, time, session, serial] = fields;
    const digest = createHash('sha256').update(body).digest('hex');
    const text = ['toystore-call-1', method, path, sender, receiver, time, `${session}:${serial}`, digest].join('\n');
    return createHmac('sha256', secret).update(text).digest('base64url');
  }
}

describe('a process of an older release that supports only timestamp-based (version 1) signatures', () => {
  it('has each of its calls accepted by a current process, which rejects a replay', () => {
    const catalog = new Machine('catalog');
    const old = new Release1('order-1', () => catalog.wallMs);
    const call = old.sign('catalog', 'x');

    expect(rejectionBy(catalog.auth, call)).toBeUndefined();
    expect(rejectionBy(catalog.auth, call)?.reason).toBe('replayed');
  });

  it('can still authenticate to a current process (tested with an Authorization header captured from the old release)', () => {
    const catalog = new Machine('catalog', { wallMs: 1_700_000_000_000 });

    const sender = catalog.auth.verify({
      method: 'POST',
      path: '/debits?x=1',
      headers: {
        authorization:
          'Toystore-1 order-1:catalog:1700000000000:CArp9XwYzKEvOqsU:2:oH_ks25dhaaeFBWtEzvjVVp2GtfRxJalosrF5jmgkGI',
      },
      body: Buffer.from('{"a":1}'),
    });

    expect(sender).toBe('order-1');
  });

  it('accepts calls from a current process at the first attempt, and also after being upgraded and rolled back', () => {
    const order = new Machine('order-1');
    const old = new Release1('catalog', () => order.wallMs);
    const upgraded = new Machine('catalog');
    const triesWith = (catalog: CallVerifier): [boolean, number][] =>
      [1, 2].map(() => {
        const { isAccepted, sent } = send(order.auth, catalog, { receiver: 'catalog' });
        return [isAccepted, sent.length];
      });

    expect(triesWith(old)).toEqual([
      [true, 1],
      [true, 1],
    ]);
    expect(triesWith(upgraded.auth)).toEqual([
      [true, 2],
      [true, 1],
    ]);
    expect(triesWith(old)).toEqual([
      [true, 2],
      [true, 1],
    ]);
    expect(order.reported).toEqual([]);
  });
});
