import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { problemTypes } from '@toystore/contracts';

/** Problems that occur only on the internal listeners, between the store's own processes. */
const internal = ['unauthenticated', 'forbidden', 'conflict', 'stale-fence', 'not-leader', 'not-implemented'];

describe('the list of errors in docs/store/api.md', () => {
  it('lists every error type that a client can receive, with its HTTP status', () => {
    const page = readFileSync(new URL('../../../docs/store/api.md', import.meta.url), 'utf8');
    const rows = [...page.matchAll(/^- (\d{3}) `([a-z-]+)`/gm)].map(([, status, type]) => [type, Number(status)]);

    const known = Object.entries(problemTypes).filter(([type]) => !internal.includes(type));
    expect(Object.fromEntries(rows)).toEqual(Object.fromEntries(known.map(([type, { status }]) => [type, status])));
  });
});
