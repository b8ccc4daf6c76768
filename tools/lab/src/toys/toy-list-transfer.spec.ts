import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type CatalogClient, type ToyImportReport, UnexpectedAnswerError } from '@toystore/contracts';
import { LabError } from '../lab-error.js';
import { importLines } from './import-lines.js';
import { exportToys, importToys } from './toy-list-transfer.js';

type Reply = Awaited<ReturnType<CatalogClient['importToys' | 'exportToys']>> | Error | 'no_leader';
type Find = Parameters<typeof importToys>[0] & Parameters<typeof exportToys>[0];

const unchanged: ToyImportReport = { applied: true, added: [], repriced: [], unchanged: 1, unlisted: 0 };
const changed: ToyImportReport = { ...unchanged, added: [{ name: 'tux', quantity: 1, priceCents: 1 }] };
const unavailable: Reply = { kind: 'unavailable', detail: 'starting', retryAfterMs: undefined };
const rejected: Reply = { kind: 'refused', detail: 'The list is invalid.' };
const lost = new Error('socket closed');
const deposed = new UnexpectedAnswerError(
  { receiver: 'catalog', method: 'POST', path: '/toys' },
  { status: 421, reason: 'not the leader' },
);
const list = Buffer.from('list');
const applying = (find: Find): Promise<unknown> => importToys(find, { list, apply: true });
const previewing = (find: Find): Promise<unknown> => importToys(find, { list, apply: false });

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Runs a command against a fake catalog that returns these replies in order, and then repeats the last one. */
async function run(command: (find: Find) => Promise<unknown>, replies: Reply[]): Promise<unknown> {
  const outcome = command(async () => {
    const reply = replies.length > 1 ? replies.shift() : replies[0];
    if (reply === 'no_leader') throw new LabError('no-leader', 'No catalog leads.');
    const respond = async (): Promise<never> => (reply instanceof Error ? Promise.reject(reply) : (reply as never));
    return { catalog: { importToys: respond, exportToys: respond } };
  }).catch((error: unknown) => error);
  await jest.runAllTimersAsync();
  return outcome;
}

describe("the import and export of the catalog's toy list", () => {
  it.each<[string, typeof applying, Reply, object]>([
    ['an import', applying, { kind: 'report', report: changed }, changed],
    ['a dry run', previewing, { kind: 'report', report: unchanged }, unchanged],
    ['an export', exportToys, { kind: 'list', list: 'toys' }, { list: 'toys' }],
  ])('retries %s through a failover of the catalog service', async (_, command, reply, expected) => {
    expect(await run(command, [lost, deposed, 'no_leader', unavailable, reply])).toEqual(expected);
  });

  it('reports that an earlier attempt may have made the changes when an import is retried after a lost response and changes nothing', async () => {
    const report = await run(applying, [lost, { kind: 'report', report: unchanged }]);

    expect(importLines(report as ToyImportReport)).toContain('earlier attempt may have made the changes');
  });

  it.each<[string, typeof applying, Reply[], boolean]>([
    ['no catalog leads', applying, ['no_leader'], true],
    ['the list is invalid', applying, ['no_leader', rejected, lost], true],
    ['a dry run gets no response', previewing, [lost], true],
    ['an export gets no response', exportToys, [lost], true],
    ['a response is lost before an outage', applying, [lost, 'no_leader'], false],
    ['the catalog is deposed before an outage', applying, [deposed, 'no_leader'], false],
    ['a response is lost and the next catalog rejects the list', applying, [lost, rejected], false],
  ])(
    'fails with an error that says whether anything may have changed when %s',
    async (_, command, replies, definite) => {
      const message = expect.stringMatching(definite ? /Nothing was changed\.$/ : /^It is not known/);

      expect(await run(command, replies)).toMatchObject({ definite, message });
    },
  );
});
