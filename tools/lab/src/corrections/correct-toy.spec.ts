import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { CatalogClient, ToyCorrection } from '@toystore/contracts';
import { LabError } from '../lab-error.js';
import { correctToy } from './correct-toy.js';

type Reply = Awaited<ReturnType<CatalogClient['correctToy']>> | 'lost' | 'no_leader';

const correction: ToyCorrection = { key: 'k1', action: 'remove', name: 'tux' };
const report = { before: { name: 'tux', quantity: 1, priceCents: 1 }, replayed: true, endedRollback: false };
const unavailable: Reply = { kind: 'unavailable', detail: 'starting', retryAfterMs: undefined };
const unsupported: Reply = { kind: 'unsupported', detail: 'catalog-2 does not answer' };
const unknown = { definite: false, message: expect.stringMatching(/not known.*--key k1/) };
const unchanged = { definite: true, message: expect.stringMatching(/Nothing was changed\.$/) };

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Runs a correction against a fake catalog that returns these replies in order, and then repeats the last one. */
async function run(replies: Reply[]): Promise<{ outcome: unknown; sent: ToyCorrection[] }> {
  const sent: ToyCorrection[] = [];
  const outcome = correctToy(async () => {
    const reply = (replies.length > 1 ? replies.shift() : replies[0]) as Reply;
    if (reply === 'no_leader') throw new LabError('no-leader', 'No catalog leads.');
    const catalog: Pick<CatalogClient, 'correctToy'> = {
      correctToy: async (request) => {
        sent.push(request);
        if (reply === 'lost') throw new Error('socket closed');
        return reply;
      },
    };
    return { catalog };
  }, correction).catch((error: unknown) => error);
  await jest.runAllTimersAsync();
  return { outcome: await outcome, sent };
}

describe('correctToy, which changes or removes a toy in the catalog,', () => {
  it('retries with the same idempotency key through a failover of the catalog service', async () => {
    const { outcome, sent } = await run(['lost', 'no_leader', unavailable, { kind: 'corrected', report }]);

    expect(outcome).toEqual(report);
    expect(sent).toEqual([correction, correction, correction]);
  });

  it('explains an unknown outcome with the attempt that may have been applied', async () => {
    const { outcome } = await run([unavailable, 'lost', { ...unavailable, detail: 'Nothing was written.' }]);

    expect((outcome as LabError).message).toContain('was applied (socket closed). Repeat');
  });

  it.each<[string, Reply[], Record<string, unknown>]>([
    ['no catalog accepts the request', ['no_leader', unavailable], unchanged],
    ['the support of a catalog for corrections is unknown', [unsupported], unchanged],
    ['the toy is unknown', ['lost', { kind: 'unknown_product', detail: 'There is no toy.' }], unchanged],
    ['a response is lost before an outage', ['lost', 'no_leader'], unknown],
    ['the catalog reports an unknown outcome', [{ kind: 'outcome_unknown', detail: '' }, unavailable], unknown],
    ['a response is lost and the retry does not reach the log', ['lost', unsupported], unknown],
  ])('fails with an error that says whether the change may have been applied when %s', async (_, replies, expected) => {
    const { definite, message } = (await run(replies)).outcome as LabError;

    expect({ definite, message }).toEqual(expected);
  });
});
