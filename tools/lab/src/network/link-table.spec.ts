import { describe, expect, it } from '@jest/globals';
import {
  addCut,
  cutsOf,
  conditionOf,
  isCut,
  removeCuts,
  healthyNetwork,
  type Cut,
  type LinkCondition,
} from './link-table.js';

const healthy: LinkCondition = { refused: false, forwardHeld: false, backHeld: false };
const cut = (a: string, b: string, how: Partial<Cut> = {}): Cut => ({ a, b, oneWay: false, refuse: false, ...how });
const tableOf = (...cuts: readonly Cut[]) => cuts.reduce(addCut, healthyNetwork);

describe('conditionOf, which derives the state of the connections between processes a and b from the partitions', () => {
  it.each<[string, Cut, LinkCondition, LinkCondition]>([
    [
      'a partition holds back both directions of every connection',
      cut('a', 'b'),
      { ...healthy, forwardHeld: true, backHeld: true },
      { ...healthy, forwardHeld: true, backHeld: true },
    ],
    [
      "a one-way partition holds back a's requests, and a's responses to b",
      cut('a', 'b', { oneWay: true }),
      { ...healthy, forwardHeld: true },
      { ...healthy, backHeld: true },
    ],
    [
      'a refusing partition refuses the connections of both processes',
      cut('a', 'b', { refuse: true }),
      { ...healthy, refused: true },
      { ...healthy, refused: true },
    ],
    [
      'a one-way refusing partition does not affect the connections that b opens',
      cut('a', 'b', { refuse: true, oneWay: true }),
      { ...healthy, refused: true },
      healthy,
    ],
  ])('applies a partition only to the connections that it affects: %s', (_, fault, fromA, fromB) => {
    const table = tableOf(fault);

    expect(conditionOf(table, { from: 'a', to: 'b' })).toEqual(fromA);
    expect(conditionOf(table, { from: 'b', to: 'a' })).toEqual(fromB);
    expect(conditionOf(table, { from: 'a', to: 'c' })).toEqual(healthy);
    expect(conditionOf(table, { from: 'c', to: 'b' })).toEqual(healthy);
  });
});

describe('cutsOf, which lists the active network partitions', () => {
  it('returns the partitions oldest first', () => {
    const cuts = [cut('c', 'a'), cut('a', 'b', { oneWay: true }), cut('b', 'c', { refuse: true })];

    expect(cutsOf(tableOf(...cuts))).toEqual(cuts);
  });

  it('merges two opposite one-way partitions of the same kind', () => {
    expect(cutsOf(tableOf(cut('a', 'b', { oneWay: true }), cut('b', 'a', { oneWay: true })))).toEqual([cut('a', 'b')]);
  });

  it('lists two directions separately if their faults differ', () => {
    const cuts = [cut('a', 'b', { oneWay: true }), cut('b', 'a', { oneWay: true, refuse: true })];

    expect(cutsOf(tableOf(...cuts))).toEqual(cuts);
  });
});

describe('addCut, which adds a network partition', () => {
  it('replaces the earlier fault of the same direction', () => {
    expect(cutsOf(tableOf(cut('a', 'b'), cut('b', 'a', { refuse: true })))).toEqual([cut('b', 'a', { refuse: true })]);
  });

  it('that is one-way, from a to b, leaves an existing partition from b to a in place', () => {
    const table = tableOf(cut('a', 'b'), cut('a', 'b', { oneWay: true }));

    expect(conditionOf(table, { from: 'a', to: 'b' })).toEqual({ ...healthy, forwardHeld: true, backHeld: true });
  });
});

describe('removeCuts, which heals network partitions', () => {
  const table = tableOf(cut('a', 'b'), cut('a', 'c', { oneWay: true }));

  it('heals both directions of the pair, named in either order, and no other pair', () => {
    expect(cutsOf(removeCuts(table, { a: 'b', b: 'a' }))).toEqual([cut('a', 'c', { oneWay: true })]);
    expect(isCut(removeCuts(table, { a: 'b', b: 'a' }), { a: 'a', b: 'b' })).toBe(false);
    expect(isCut(table, { a: 'c', b: 'a' })).toBe(true);
  });

  it('heals everything when no pair is named', () => {
    expect(removeCuts(table)).toEqual([]);
  });
});
