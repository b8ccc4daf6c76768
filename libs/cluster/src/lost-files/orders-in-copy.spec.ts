import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { ordersInCopy } from './orders-in-copy.js';

const folder = mkdtempSync(join(tmpdir(), 'orders-in-copy-'));
afterAll(() => rmSync(folder, { recursive: true }));

const header = '\ufeffnumber,name,quantity,note\n';
const twoOrders = `${header}0,tux,1,\n1,fox,2,\n`;

describe('ordersInCopy', () => {
  it.each([
    ['is empty', '', 0],
    ['has only a header', header, 0],
    ['has two rows', twoOrders, 2],
    ['has Windows line endings and a blank line', `${twoOrders}\n`.replaceAll('\n', '\r\n'), 2],
    ['ends inside a number', `${twoOrders}2`, 2],
    ['ends after a number', `${twoOrders}2,tu`, 3],
    ['ends with the zeros that a power failure leaves', `${twoOrders}\0\0\0`, 2],
    ['ends with a note that looks like rows', `${twoOrders}2,tux,1,"a\n900,tux,1,\n901,"\n`, 3],
    ['ends with such a note that has quotes', `${twoOrders}2,tux,1,"""\n900,tux,1,""\n901,"""\n`, 3],
    ['ends inside such a note', `${twoOrders}2,tux,1,"a\n900,tux,1,\n`, 3],
    ['has a row after such a note', `${twoOrders}2,tux,1,"\n900,"\n3,fox,1,\n`, 4],
    ['has a note that spans two reads', `${twoOrders}2,tux,1,"${'\n900,'.repeat(300_000)}"\n`, 3],
  ])('counts the orders of a file that %s', async (_, text, count) => {
    const path = join(folder, 'orders.csv');
    writeFileSync(path, text);

    expect(await ordersInCopy(path)).toBe(count);
  });

  it.each(['missing.csv', '.'])('finds no order in %s, which cannot be read', async (name) => {
    expect(await ordersInCopy(join(folder, name))).toBe(0);
  });
});
