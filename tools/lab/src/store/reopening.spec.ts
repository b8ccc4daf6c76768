import { describe, expect, it } from '@jest/globals';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Environment } from '@toystore/service';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { recordedSettings } from '../moving/recorded-settings.js';
import { announceStart, recordedCurrency, recordStart } from './reopening.js';

const euroShop = '{"isRestocking":false,"currency":"EUR"}';

function storeWith(record: string | undefined): string {
  const dataDir = temporaryFolder();
  mkdirSync(join(dataDir, 'catalog'));
  if (record !== undefined) writeFileSync(join(dataDir, 'last-settings.json'), record);
  return dataDir;
}

async function announce(dataDir: string, env: Environment): Promise<{ text: string; waits: boolean }> {
  const lines: string[] = [];
  const waitMs = await announceStart({ dataDir, env, log: (line) => lines.push(line) }, 'stop it.');
  return { text: lines.join('\n'), waits: waitMs > 0 };
}

describe('a start on a data folder', () => {
  it.each([
    [euroShop, {}, { CURRENCY: 'EUR' }],
    [euroShop, { CURRENCY: '' }, { CURRENCY: 'EUR' }],
    [euroShop, { CURRENCY: 'USD' }, {}],
    ['null', {}, {}],
  ])('with the record %s and the settings %j adds %j', async (record, env, added) => {
    expect(await recordedCurrency(storeWith(record), env)).toEqual(added);
  });

  it.each([
    [euroShop, {}, /WAS OFF.*--no-restock/, true],
    [euroShop, { RESTOCK: 'on' }, /WAS OFF/, true],
    [euroShop, { RESTOCK: '0', CURRENCY: 'EUR' }, /^$/, false],
    [euroShop, { RESTOCK: 'off', CURRENCY: 'USD' }, /from EUR to USD/, false],
    ['{"isRestocking":true}', {}, /^$/, false],
    ['{"isRest', {}, /does not record whether/, true],
    [undefined, {}, /no currency.*\n.*does not record whether/, true],
    [undefined, { RESTOCK: 'off', CURRENCY: 'EUR' }, /^$/, false],
  ])('with the record %s and the settings %j announces %s', async (record, env, text, waits) => {
    expect(await announce(storeWith(record), env)).toEqual({ text: expect.stringMatching(text), waits });
  });

  it('records the settings of a new store before it opens', async () => {
    const dataDir = temporaryFolder();

    expect(await announce(dataDir, { CURRENCY: 'EUR' })).toEqual({ text: '', waits: false });
    expect(await recordedSettings(dataDir)).toEqual({ currency: 'EUR', isRestocking: true });
  });

  it('repeats its warnings until the store has opened', async () => {
    const dataDir = storeWith(euroShop);

    await announce(dataDir, { CURRENCY: 'JPY' });
    expect((await announce(dataDir, { CURRENCY: 'EUR' })).text).toMatch(/WAS OFF/);
    recordStart({ dataDir, env: {}, log: () => undefined });
    expect(await announce(dataDir, {})).toEqual({ text: '', waits: false });
  });
});
