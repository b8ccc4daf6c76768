import { describe, expect, it } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { recordedSettings } from '../moving/recorded-settings.js';
import { recordStart } from './record-start.js';

const euroShop = '{"isRestocking":false,"currency":"EUR"}';

describe('the record of the last start', () => {
  it.each([
    [euroShop, {}, { isRestocking: false, currency: 'EUR' }, /^$/],
    [euroShop, { CURRENCY: '', RESTOCK: '' }, { isRestocking: false, currency: 'EUR' }, /^$/],
    [euroShop, { RESTOCK: 'on' }, { isRestocking: true, currency: 'EUR' }, /^$/],
    [euroShop, { CURRENCY: 'USD' }, { isRestocking: false, currency: 'USD' }, /from EUR to USD/],
    ['{"isRestocking":true}', { CURRENCY: 'JPY' }, { isRestocking: true, currency: 'JPY' }, /from USD to JPY/],
    ['{"isRestocking":true,"restockLevel":5}', {}, { isRestocking: true }, /^$/],
    ['{"isRest', {}, { isRestocking: true }, /^$/],
    [undefined, { RESTOCK: '0', CURRENCY: 'EUR' }, { isRestocking: false, currency: 'EUR' }, /^$/],
  ])('is %s before a start with %j, and then %j', async (record, env, after, notice) => {
    const dataDir = temporaryFolder();
    if (record !== undefined) writeFileSync(join(dataDir, 'last-settings.json'), record);
    const lines: string[] = [];

    await recordStart({ dataDir, env, log: (line) => lines.push(line) });

    expect(await recordedSettings(dataDir)).toEqual(after);
    expect(lines.join()).toMatch(notice);
  });
});
