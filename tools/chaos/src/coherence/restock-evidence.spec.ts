import { describe, expect, it } from '@jest/globals';
import { StockBound } from '../verdict/stock-bound.js';
import { RestockEvidence } from './restock-evidence.js';

/**
 * Returns a function that feeds one polled product list to a `RestockEvidence`. Both products start with 3 units. Their
 * state is given as units sold plus restocks so far: 3 means sold out, and 4 means just restocked.
 */
function evidence() {
  const bound = new StockBound();
  bound.learn('tux', 3);
  bound.learn('fox', 3);
  const restocks = new RestockEvidence(bound);
  return (sequence: number, positions: Record<string, number>, epoch = 1): string[] =>
    restocks
      .note({ version: { epoch, sequence }, positions: new Map(Object.entries(positions)) })
      .map(({ name, known: { position, version } }) => `${name} to ${position}, from ${version?.sequence} on`);
}

describe('RestockEvidence, which infers from polled product lists which restocks have been acknowledged', () => {
  it('infers that a restock was acknowledged when a later restock is observed', () => {
    const note = evidence();

    expect(note(10, { tux: 3, fox: 2 })).toEqual([]);
    expect(note(14, { tux: 4, fox: 2 })).toEqual([]);
    expect(note(17, { tux: 4, fox: 3 })).toEqual([]);
    expect(note(19, { tux: 4, fox: 5 })).toEqual(['tux to 4, from 11 on']);
    expect(note(20, { tux: 4, fox: 5 })).toEqual([]);
  });

  it('infers nothing from two restocks seen in the same poll, which may belong to the same batch', () => {
    const note = evidence();

    note(10, { tux: 3, fox: 3 });

    expect(note(14, { tux: 4, fox: 4 })).toEqual([]);
  });

  it('infers nothing from the restock of a product that the previous poll omitted, because it may belong to the same batch as the previous restock', () => {
    const note = evidence();

    note(10, { tux: 3, fox: 3 });
    note(14, { tux: 4 });

    // The previous poll lacks the product `fox`, so `fox` may have been restocked in the same batch as `tux`.
    expect(note(15, { tux: 4, fox: 4 })).toEqual([]);
  });

  it('detects the restock of a product that has since been sold again', () => {
    const note = evidence();
    note(10, { tux: 2, fox: 3 });
    note(15, { tux: 6, fox: 3 });

    expect(note(18, { tux: 7, fox: 4 })).toEqual(['tux to 4, from 11 on']);
  });

  it('infers nothing about a restock during which the catalog service may have crashed', () => {
    const note = evidence();
    note(10, { tux: 3, fox: 3 });
    note(14, { tux: 4, fox: 3 });

    expect(note(15, { tux: 4, fox: 3 }, 2)).toEqual([]);
    expect(note(16, { tux: 4, fox: 4 }, 2)).toEqual([]);
  });

  it('ignores a product list that is older than the previous one', () => {
    const note = evidence();
    note(10, { tux: 3, fox: 3 });
    note(14, { tux: 4, fox: 3 });
    note(12, { tux: 3, fox: 3 });

    expect(note(16, { tux: 4, fox: 4 })).toEqual(['tux to 4, from 11 on']);
  });
});
