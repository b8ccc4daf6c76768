import dns from 'node:dns';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { lookUpHost } from './host-lookup.js';

let lookups: ((error: object | null, addresses?: object[]) => void)[];
let hosts = 0;

beforeEach(() => {
  lookups = [];
  hosts += 1;
  jest
    .spyOn(dns, 'lookup')
    .mockImplementation(((_name: string, _options: object, done: never) => lookups.push(done)) as never);
});
afterEach(() => void jest.restoreAllMocks());

const lookUp = () =>
  new Promise((resolve) =>
    lookUpHost(`member-${hosts}.invalid`, {}, (error, address) => resolve(error?.code ?? address)),
  );

function lookUpAndRespond(result: string) {
  const pending = lookUp();
  if (result.startsWith('E')) lookups.at(-1)?.({ code: result });
  else lookups.at(-1)?.(null, [{ address: result, family: 4 }]);
  return pending;
}

describe('lookUpHost', () => {
  it('follows a changed address immediately while the resolver responds', async () => {
    await lookUpAndRespond('127.0.0.1');

    expect(await lookUpAndRespond('127.0.0.2')).toBe('127.0.0.2');
  });

  it('uses the last address while one shared lookup is late, and then its result', async () => {
    await lookUpAndRespond('127.0.0.1');

    expect([await lookUp(), await lookUp()]).toEqual(['127.0.0.1', '127.0.0.1']);
    expect(lookups).toHaveLength(2);
    await lookUpAndRespond('127.0.0.2');
    expect(await lookUp()).toBe('127.0.0.2');
  });

  it.each([
    ['EAI_AGAIN', '127.0.0.1'],
    ['ENOTFOUND', 'ENOTFOUND'],
  ])('turns %s for a known host into %s', async (code, expected) => {
    await lookUpAndRespond('127.0.0.1');

    expect(await lookUpAndRespond(code)).toBe(expected);
  });
});
