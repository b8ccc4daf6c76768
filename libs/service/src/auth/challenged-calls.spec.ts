import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { sessionsMax } from './accepted-calls.js';
import {
  type CallVerifier,
  HmacAuthenticator,
  type HmacAuthenticatorOptions,
  type IncomingCall,
} from './hmac-authenticator.js';
import { UnauthenticatedCallError } from './unauthenticated-call-error.js';

const secret = 'correct horse battery staple, many times over';

/** A simulated process that can be restarted. */
class Machine {
  auth: HmacAuthenticator;
  readonly reported: string[] = [];
  private readonly options: HmacAuthenticatorOptions;

  constructor(id: string, { key = secret } = {}) {
    this.options = { self: id, secret: key, onRefused: (message) => this.reported.push(message) };
    this.auth = new HmacAuthenticator(this.options);
  }

  restart(): void {
    this.auth = new HmacAuthenticator(this.options);
  }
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
  const call = { method: 'POST', path: '/debits', receiver, body: Buffer.from(body) };
  const first = { ...call, headers: from.sign(call) };
  const rejection = rejectionBy(to, first);
  if (rejection === undefined) return { isAccepted: true, sent: [first] };
  const headers = from.sign({ ...call, refusedWith: rejection.wwwAuthenticate ?? '' });
  if (Object.keys(headers).length === 0) return { isAccepted: false, sent: [first] };
  const second = { ...call, headers };
  return { isAccepted: rejectionBy(to, second) === undefined, sent: [first, second] };
}

describe('HMAC-signed calls between processes', () => {
  it('are accepted after one initial 401 challenge', () => {
    const order = new Machine('order-1');
    const catalog = new Machine('catalog');

    const tries = [1, 2, 3].map(() => send(order.auth, catalog.auth, { receiver: 'catalog' }));

    expect(tries.map(({ isAccepted, sent }) => [isAccepted, sent.length])).toEqual([
      [true, 2],
      [true, 1],
      [true, 1],
    ]);
  });

  it('are rejected when they are replayed, even after a restart', () => {
    const order = new Machine('order-1');
    const catalog = new Machine('catalog');
    const { sent } = send(order.auth, catalog.auth, { receiver: 'catalog' });

    const again = sent.map((call) => rejectionBy(catalog.auth, call)?.reason);
    catalog.restart();
    const later = sent.map((call) => rejectionBy(catalog.auth, call)?.reason);

    expect(again).toEqual(['unchallenged', 'replayed']);
    expect(later).toEqual(['unchallenged', 'unchallenged']);
  });

  it('are rejected when they were modified or sent to another receiver', () => {
    const [order, catalog, other] = [new Machine('order-1'), new Machine('catalog'), new Machine('order-2')];
    send(order.auth, catalog.auth, { receiver: 'catalog' });
    const call = { method: 'POST', path: '/debits', receiver: 'catalog', body: Buffer.from('x') };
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

  it('are each accepted exactly once under any sequence of restarts and replays', async () => {
    const events = fc.array(
      fc.oneof(
        { weight: 5, arbitrary: fc.record({ kind: fc.constant('call' as const), from: fc.nat(1) }) },
        fc.record({ kind: fc.constant('restart' as const), who: fc.nat(2) }),
        fc.record({ kind: fc.constant('replay' as const), which: fc.nat() }),
      ),
      { maxLength: 60 },
    );

    await fc.assert(
      fc.property(events, (story) => {
        const machines = [new Machine('order-1'), new Machine('order-2'), new Machine('catalog')] as const;
        const catalog = machines[2];
        const wire: IncomingCall[] = [];
        for (const event of story) {
          if (event.kind === 'restart') machines[event.who]?.restart();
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

  it('is not retried after a 401 without a challenge, which is reported unless the receiver has issued one', () => {
    const [catalog, frontend] = [new Machine('catalog'), new Machine('frontend-1')];
    send(catalog.auth, frontend.auth, { receiver: 'frontend-1' });

    const retries = ['frontend-1', 'frontend-2'].map((receiver) =>
      catalog.auth.sign({ method: 'GET', path: '/', receiver, body: Buffer.alloc(0), refusedWith: '' }),
    );

    expect(retries).toEqual([{}, {}]);
    expect(catalog.reported).toEqual([expect.stringMatching(/^frontend-2 rejected a call from catalog without/)]);
    expect(send(catalog.auth, frontend.auth, { receiver: 'frontend-1' })).toMatchObject({
      isAccepted: true,
      sent: [{}],
    });
  });
});
