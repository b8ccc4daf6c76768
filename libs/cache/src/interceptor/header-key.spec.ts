import { describe, expect, it } from '@jest/globals';

import { HeaderKey } from './header-key.js';

const namesOf = (headers: Record<string, string>, ignored = ['x-mine', 'x-edge-*']) =>
  new HeaderKey(ignored).headersOf({ headers }).map((header) => header.join('='));

describe("the request headers that become part of a route's cache key", () => {
  it.each([
    'accept',
    'accept-language',
    'origin',
    'x-api-key',
    'x-forwarded-user',
    'x-forwarded-prefix',
    'cf-access-jwt-assertion',
    'cf-ipcountry',
    'x-amzn-oidc-identity',
    'x-consumer-id',
    'x-ms-client-principal',
    'x-arr-clientcert',
    'x-original-host',
    'x-vercel-ip-country',
    'x-mine-too',
    'constructor',
  ])('include any header that is not known to be irrelevant to the response: %s', (name) => {
    expect(namesOf({ [name]: '' })).toEqual([`${name}=`]);
  });

  it.each([
    'accept-encoding',
    'if-none-match',
    'sec-ch-ua',
    'x-forwarded-for',
    'traceparent',
    ':path',
    'x-kong-request-id',
    'client-ip',
    'x-appgw-trace-id',
    'x-vercel-proxy-signature',
    'x-mine',
    'x-edge-id',
  ])('leave out a header that is known or declared to be irrelevant to the cached response: %s', (name) => {
    expect(namesOf({ [name]: 'a' })).toEqual([]);
  });

  it("are none if '*' is ignored", () => {
    expect(namesOf({ accept: 'a', 'x-tenant': 'b' }, ['*'])).toEqual([]);
  });

  it('are sorted, so that their order in the request does not matter', () => {
    expect(namesOf({ b: '1', a: '2' })).toEqual(['a=2', 'b=1']);
  });

  it.each([
    ['forwarded', 'for=10.0.0.1;host=a.example', 'for="[::1]:80";host=a.example', 'for=10.0.0.1;host=b.example'],
    ['forwarded', 'host=a.example;sig=x;exp=1', 'host=a.example;sig=y;exp=2', 'host=b.example;sig=x;exp=1'],
    ['baggage', 'tenant=a,sentry-trace_id=1', 'tenant=a, sentry-trace_id=2', 'tenant=b,sentry-trace_id=1'],
    ['baggage', 'session.id=1,account.id=a', 'session.id=2,account.id=a', 'session.id=1,account.id=b'],
  ])('include the %s header without the members that do not affect the response: %s', (name, one, same, other) => {
    expect(namesOf({ [name]: same })).toEqual(namesOf({ [name]: one }));
    expect(namesOf({ [name]: other })).not.toEqual(namesOf({ [name]: one }));
  });

  it('include the whole value of a header that Vary names', () => {
    const key = new HeaderKey(['*']);

    key.varyBy(['baggage']);

    expect(key.headersOf({ headers: { baggage: 'session.id=1', accept: 'a' } })).toEqual([['baggage', 'session.id=1']]);
  });

  it('include a header that was deleted from among others with the same value', () => {
    const request = { headers: { dnt: '1', via: '1' }, rawHeaders: ['DNT', '1', 'X-Tenant', '1', 'Via', '1'] };

    expect(new HeaderKey([]).headersOf(request)).toEqual([['x-tenant', '1']]);
  });

  it('give the same variant after the remembered values were discarded, and do not reveal a value', () => {
    const key = new HeaderKey([]);
    const first = key.variantOf({ headers: { a: 'secret', b: '2' } });

    for (let count = 0; count < 1000; count++) key.variantOf({ headers: { a: String(count).repeat(1000) } });

    expect(key.variantOf({ headers: { b: '2' }, rawHeaders: ['B', '2', 'A', 'secret'] })).toBe(first);
    expect(first).not.toContain('secret');
  });
});
