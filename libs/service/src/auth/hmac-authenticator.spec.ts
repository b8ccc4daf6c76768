import { inspect } from 'node:util';

import { describe, expect, it } from '@jest/globals';

import { signFor } from '../testing/sign-for.js';

import { HmacAuthenticator, type IncomingCall } from './hmac-authenticator.js';
import { UnauthenticatedCallError } from './unauthenticated-call-error.js';

const secret = 'correct horse battery staple, many times over';

function pair() {
  const sender = new HmacAuthenticator({ self: 'frontend-1', secret });
  const receiver = new HmacAuthenticator({ self: 'order-2', secret });
  const call = (more: Partial<{ method: string; path: string; receiver: string; body: Buffer }> = {}): IncomingCall => {
    const outgoing = {
      method: 'POST',
      path: '/orders?x=1',
      receiver: 'order-2',
      body: Buffer.from('{"a":1}'),
      ...more,
    };
    return { ...outgoing, headers: signFor(receiver, sender, outgoing) };
  };
  return { sender, receiver, call };
}

const reasonOf = (verify: () => unknown): string => {
  try {
    verify();
  } catch (error) {
    if (error instanceof UnauthenticatedCallError) return error.reason;
    throw error;
  }
  return 'accepted';
};

const withMac = (call: IncomingCall, change: (mac: string) => string): IncomingCall => {
  const [head = '', ...fields] = String(call.headers['authorization']).split(':');
  const mac = fields.pop() ?? '';
  return { ...call, headers: { authorization: [head, ...fields, change(mac)].join(':') } };
};

describe('HmacAuthenticator', () => {
  it('accepts a signed call and returns its sender', () => {
    const { receiver, call } = pair();

    expect(receiver.verify(call())).toBe('frontend-1');
    expect(receiver.verify(call({ method: 'DELETE', path: '/cache/products/%E2%82%AC', body: Buffer.alloc(0) }))).toBe(
      'frontend-1',
    );
  });

  it('signs the whole of a request target that is longer than 64 KiB', () => {
    const { receiver, call } = pair();
    const path = `/${'a'.repeat(70_000)}`;

    expect(reasonOf(() => receiver.verify(call({ path })))).toBe('accepted');
    expect(reasonOf(() => receiver.verify({ ...call({ path }), path: `${path}b` }))).toBe('bad_signature');
  });

  it.each<[string, (call: IncomingCall) => IncomingCall, string]>([
    ['without a signature', (call) => ({ ...call, headers: {} }), 'unsigned'],
    ['with two signatures', (call) => ({ ...call, headers: { authorization: ['a', 'b'] } }), 'unsigned'],
    [
      'with a signature of another scheme',
      (call) => ({ ...call, headers: { authorization: 'Bearer x' } }),
      'malformed',
    ],
    ['with an empty signature', (call) => ({ ...call, headers: { authorization: '' } }), 'malformed'],
    [
      'with a signature of 10,000 colons',
      (call) => ({ ...call, headers: { authorization: `Toystore-2 ${':'.repeat(10_000)}` } }),
      'malformed',
    ],
    ['with a short MAC', (call) => withMac(call, (mac) => mac.slice(0, 10)), 'bad_signature'],
    ['with a MAC of one character', (call) => withMac(call, () => 'A'), 'bad_signature'],
    ['with a long MAC', (call) => withMac(call, (mac) => `${mac}AAAA`), 'bad_signature'],
    [
      'with another MAC',
      (call) => withMac(call, (mac) => (mac.startsWith('A') ? 'B' : 'A') + mac.slice(1)),
      'bad_signature',
    ],
    ['with another body', (call) => ({ ...call, body: Buffer.from('{"a":2}') }), 'bad_signature'],
    ['whose body was removed', (call) => ({ ...call, body: Buffer.alloc(0) }), 'bad_signature'],
    ['with another method', (call) => ({ ...call, method: 'DELETE' }), 'bad_signature'],
    ['with another path', (call) => ({ ...call, path: '/orders2?x=1' }), 'bad_signature'],
    ['with another query', (call) => ({ ...call, path: '/orders?x=2' }), 'bad_signature'],
    ['with another percent-encoding of the path', (call) => ({ ...call, path: '/%6frders?x=1' }), 'bad_signature'],
    ['with another letter case of the path', (call) => ({ ...call, path: '/Orders?x=1' }), 'bad_signature'],
  ])('rejects a call that was altered after signing, such as a call %s', (_label, change, reason) => {
    const { receiver, call } = pair();

    expect(reasonOf(() => receiver.verify(change(call())))).toBe(reason);
  });

  it.each([
    ['sender', 1, 'order-1'],
    ['challenge', 3, 'A'.repeat(16)],
    ['session', 4, 'A'.repeat(16)],
    ['serial', 5, '99'],
  ])('rejects a call whose %s field in the Authorization header was changed', (_label, field, value) => {
    const { receiver, call } = pair();
    const signed = call();
    const fields = String(signed.headers['authorization']).split(/[ :]/);
    fields[field] = value;
    const [scheme, ...rest] = fields;

    const forged = { ...signed, headers: { authorization: `${scheme} ${rest.join(':')}` } };

    expect(reasonOf(() => receiver.verify(forged))).toBe('bad_signature');
  });

  it('rejects a call that was signed for another receiver, even if the receiver’s name in the header is replaced', () => {
    const { receiver, call } = pair();
    const signed = call({ receiver: 'order-3' });
    const renamed = {
      ...signed,
      headers: { authorization: String(signed.headers['authorization']).replace('order-3', 'order-2') },
    };

    expect(reasonOf(() => receiver.verify(signed))).toBe('wrong_receiver');
    expect(reasonOf(() => receiver.verify(renamed))).toBe('bad_signature');
  });

  it('rejects a replayed call', () => {
    const { receiver, call } = pair();
    const signed = call();
    receiver.verify(signed);

    expect(reasonOf(() => receiver.verify(signed))).toBe('replayed');
  });

  it('accepts the same call again when it has a new signature', () => {
    const { receiver, call } = pair();

    expect([reasonOf(() => receiver.verify(call())), reasonOf(() => receiver.verify(call()))]).toEqual([
      'accepted',
      'accepted',
    ]);
  });

  it('still accepts a genuine call after a forged call has used the same serial number', () => {
    const { receiver, call } = pair();
    const signed = call();
    reasonOf(() => receiver.verify({ ...signed, body: Buffer.from('x') }));

    expect(reasonOf(() => receiver.verify(signed))).toBe('accepted');
  });

  it('rejects a call that was signed with another secret', () => {
    const { call } = pair();
    const stranger = new HmacAuthenticator({ self: 'order-2', secret: secret.toUpperCase() });

    expect(reasonOf(() => stranger.verify(call()))).toBe('bad_signature');
  });

  it('does not expose the secret when the authenticator or its errors are printed', () => {
    const { receiver } = pair();
    const texts = [inspect(receiver, { depth: 9, showHidden: true }), JSON.stringify(receiver)];
    try {
      receiver.verify({ method: 'GET', path: '/', headers: {}, body: Buffer.alloc(0) });
    } catch (error) {
      texts.push(inspect(error, { depth: 9 }));
    }

    expect(texts).toHaveLength(3);
    for (const text of texts) {
      expect(text).not.toContain('horse');
      expect(text).not.toContain(Buffer.from(secret).toString('hex').slice(0, 20));
    }
  });

  it.each([
    ['a short secret', { self: 'order-1', secret: 'short' }],
    ['an id with a colon', { self: 'a:b', secret }],
    ['an empty id', { self: '', secret }],
  ])('throws when it is constructed with %s', (_label, options) => {
    expect(() => new HmacAuthenticator(options)).toThrow(TypeError);
  });
});

describe('HmacAuthenticator.deriveKey', () => {
  it('returns the same key for the same secret and purpose, and a different key if either differs', () => {
    const { sender, receiver } = pair();
    const stranger = new HmacAuthenticator({ self: 'order-2', secret: `${secret}!` });
    const key = Buffer.from(sender.calling.deriveKey('peers'));

    expect(key).toHaveLength(32);
    expect(key.equals(receiver.deriveKey('peers'))).toBe(true);
    expect(key.equals(receiver.deriveKey('orders'))).toBe(false);
    expect(key.equals(stranger.deriveKey('peers'))).toBe(false);
  });
});
