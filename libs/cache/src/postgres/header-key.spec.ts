import { describe, expect, it } from '@jest/globals';

import { relevantHeaders } from './header-key.js';

const namesOf = (headers: Record<string, string>) =>
  relevantHeaders({ headers }, (name) => name === 'x-mine').map((header) => header.join('='));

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
    'constructor',
  ])('include any header that is not known to be irrelevant to the response: %s', (name) => {
    expect(namesOf({ [name]: '' })).toEqual([`${name}=`]);
  });

  it.each(['accept-encoding', 'if-none-match', 'sec-ch-ua', 'x-forwarded-for', 'traceparent', ':path', 'x-mine'])(
    'leave out a header that is known or declared to be irrelevant to the cached response: %s',
    (name) => {
      expect(namesOf({ [name]: 'a' })).toEqual([]);
    },
  );

  it('are sorted, so that their order in the request does not matter', () => {
    expect(namesOf({ b: '1', a: '2' })).toEqual(['a=2', 'b=1']);
  });

  it.each([
    ['forwarded', 'for=10.0.0.1;host=a.example', 'for="[::1]:80";host=a.example', 'for=10.0.0.1;host=b.example'],
    ['baggage', 'tenant=a,sentry-trace_id=1', 'tenant=a, sentry-trace_id=2', 'tenant=b,sentry-trace_id=1'],
  ])(
    'include the %s header without its client address or trace id, which do not affect the response',
    (name, one, same, other) => {
      expect(namesOf({ [name]: same })).toEqual(namesOf({ [name]: one }));
      expect(namesOf({ [name]: other })).not.toEqual(namesOf({ [name]: one }));
    },
  );
});
