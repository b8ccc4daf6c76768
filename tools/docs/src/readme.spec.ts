import { describe, expect, it } from '@jest/globals';
import { pages, read } from './repository-files.js';

const examplesIn = (page: string): Map<string, string> =>
  new Map(
    [...read(page).matchAll(/^```ts(?: \[([\w-]+)\])?\n([^]*?)^```/gm)].map(([, name = '', code = '']) => [
      name,
      code.replaceAll(/\s+/g, ' ').trim(),
    ]),
  );

describe('the README', () => {
  it('shows only excerpts of the quick starts, which apps/packages-e2e runs', () => {
    const shown = examplesIn('README.md');
    const sources = {
      'quick-start-service': 'docs/leader/README.md',
      'quick-start-controller': 'docs/cache/postgres.md',
    };

    expect([...shown.keys()]).toEqual(Object.keys(sources));
    for (const [name, page] of Object.entries(sources)) expect(examplesIn(page).get(name)).toContain(shown.get(name));
  });
});

it('every example in a README or the manual listens on loopback by default', () => {
  const calls = pages.flatMap((page) => [...read(page).matchAll(/^await \w+\.listen\(.*/gm)].map(([call]) => call));

  expect(calls).not.toEqual([]);
  expect(calls.filter((call) => !call.includes("'127.0.0.1'"))).toEqual([]);
});
