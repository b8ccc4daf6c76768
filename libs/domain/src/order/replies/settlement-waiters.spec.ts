import { afterEach, describe, expect, it } from '@jest/globals';
import type { OrderCommand } from '../ledger/order-command.js';
import { OrderStateMachine } from '../ledger/order-state-machine.js';
import { SettlementWaiters } from './settlement-waiters.js';

const never = performance.now() + 3_600_000;
const placed = { kind: 'placed', number: 0 };

let waiters: SettlementWaiters;

afterEach(() => waiters.shortenDeadlines(0));

function replica() {
  const machine = new OrderStateMachine();
  waiters = new SettlementWaiters(machine);
  let index = 0;
  const apply = (command: OrderCommand): void => void machine.apply({ index: ++index, term: 1, time: 1_000, command });
  const open = (key: string): void => apply({ kind: 'intent', key, fingerprint: 'f', name: 'tux', quantity: 1 });
  const sell = (intent: number): void => apply({ kind: 'outcomes', outcomes: [{ intent, result: 'sold' }] });
  return { machine, open, sell };
}

describe('SettlementWaiters (requests that wait for the outcome of an order)', () => {
  it('resolves every request for an idempotency key as soon as the order’s outcome is applied', async () => {
    const { open, sell } = replica();
    open('a');
    const results = [1, 2].map(() => waiters.wait({ key: 'a', fingerprint: 'f', deadline: never }));

    sell(1);

    expect(await Promise.all(results)).toEqual([placed, placed]);
    expect(waiters.count).toBe(0);
  });

  it('does not give a request the outcome of a different order that another leader placed under its key', async () => {
    const { open, sell } = replica();
    const results = ['other', 'f'].map((fingerprint) => waiters.wait({ key: 'a', fingerprint, deadline: never }));

    open('a');
    sell(1);

    expect(await Promise.all(results)).toEqual([undefined, placed]);
  });

  it('resolves immediately for an idempotency key whose order already has an outcome', async () => {
    const { open, sell } = replica();
    open('a');
    sell(1);

    expect(await waiters.wait({ key: 'a', fingerprint: 'f', deadline: never })).toEqual(placed);
  });

  it('resolves to undefined when the deadline passes without an outcome', async () => {
    const { open } = replica();
    open('a');

    expect(await waiters.wait({ key: 'a', fingerprint: 'f', deadline: performance.now() })).toBeUndefined();
    expect(waiters.count).toBe(0);
  });

  it('resolves a waiting request when its outcome arrives in a snapshot', async () => {
    const ahead = replica();
    ahead.open('a');
    ahead.sell(1);
    const { machine, open } = replica();
    open('a');
    const result = waiters.wait({ key: 'a', fingerprint: 'f', deadline: never });

    machine.restore(ahead.machine.snapshot());

    expect(await result).toEqual(placed);
  });

  it('resolves a waiting request to undefined when shortenDeadlines moves its deadline to the present', async () => {
    const { open } = replica();
    open('a');
    const late = waiters.wait({ key: 'a', fingerprint: 'f', deadline: never });

    waiters.shortenDeadlines(performance.now());

    expect(await late).toBeUndefined();
  });
});
