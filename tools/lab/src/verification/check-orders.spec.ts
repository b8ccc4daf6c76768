import { describe, expect, it } from '@jest/globals';
import { shoppersName } from '@toystore/demo/traffic';
import type { AcknowledgedOrder } from './acknowledged-orders.js';
import { RunningCheck, finalCheck } from './check-orders.js';

const acknowledged = (number: number, key = `key-${number}`): AcknowledgedOrder => ({
  number,
  name: 'tux',
  quantity: 1,
  key,
  source: shoppersName,
});
const held = (...numbers: number[]) => numbers.map((number) => ({ number, name: 'tux', quantity: 1 }));

describe('the check for lost and duplicated orders during simulated traffic', () => {
  it('fetches only new orders, and defers those that the replica may not have applied yet', async () => {
    const requested: number[] = [];
    const responses = [held(3, 4), held(5, 6)];
    const check = new RunningCheck((from) => {
      requested.push(from);
      return Promise.resolve({ replica: 'order-1', orders: responses.shift() ?? [] });
    });

    const first = await check.look([acknowledged(3), acknowledged(5)]);
    const second = await check.look([acknowledged(3), acknowledged(5), acknowledged(6)]);

    expect(first).toMatchObject({ checked: 1, lost: 0, ok: true });
    expect(second).toMatchObject({ checked: 3, lost: 0, ok: true });
    expect(requested).toEqual([3, 5]);
  });

  it('detects a lost order and a duplicated order', async () => {
    const check = new RunningCheck(() => Promise.resolve({ replica: 'order-1', orders: held(3, 5, 6) }));

    const found = await check.look([acknowledged(3), acknowledged(4), acknowledged(5), acknowledged(6, 'key-5')]);

    expect(found).toMatchObject({ checked: 4, lost: 1, doubled: 1, ok: false });
    expect(found.remarks[0]).toBe('Order 4 was acknowledged as 1 tux (the shoppers), but it does not exist.');
  });

  it('checks nothing while no replica responds', async () => {
    const check = new RunningCheck(() => Promise.resolve(undefined));

    expect(await check.look([acknowledged(3)])).toMatchObject({ checked: 0, ok: true });
  });
});

describe('the check for lost and duplicated orders after simulated traffic', () => {
  it('counts an order that is missing from several replicas as one lost order, and names the unchecked replicas', () => {
    const lacks = (subject: string) => ({ invariant: 'acknowledged-orders' as const, subject, detail: `${subject}!` });

    expect(
      finalCheck(
        {
          unchecked: [{ name: 'order-3', state: 'dead' }],
          violations: [lacks('order-1'), lacks('order-2')],
        },
        9,
        null,
      ),
    ).toEqual({
      kind: 'whole',
      checked: 9,
      lost: 1,
      doubled: 0,
      remarks: ['order-1!', 'order-2!', 'order-3 is dead: its copy was not checked.'],
      ok: false,
    });
  });

  const busy = { invariant: 'at-rest', subject: 'store', detail: 'no replica is the leader' } as const;
  const clean = { kind: 'running', checked: 7, lost: 0, doubled: 0, remarks: [], ok: true } as const;

  it('finds no problem if it cannot finish, and counts only the orders that were checked under load', () => {
    expect(finalCheck({ violations: [busy] }, 9, clean)).toEqual({
      ...clean,
      remarks: ['Not finished: no replica is the leader.'],
    });
  });

  it('reports a violation that it finds although it cannot finish', () => {
    const stock = { invariant: 'stock-conservation', subject: 'tux', detail: 'The stock is -1.' } as const;

    expect(finalCheck({ violations: [busy, stock] }, 9, clean)).toMatchObject({
      ok: false,
      remarks: ['The stock is -1.', 'Not finished: no replica is the leader.'],
    });
  });

  it('does not forget an order that was lost under load if it cannot finish', () => {
    const lost = { ...clean, lost: 1, remarks: ['Order 4 is lost.'], ok: false };

    expect(finalCheck({ violations: [busy] }, 9, lost)).toMatchObject({
      ok: false,
      lost: 1,
      remarks: ['Order 4 is lost.', 'Not finished: no replica is the leader.'],
    });
  });
});
