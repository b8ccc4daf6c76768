import { describe, expect, it } from '@jest/globals';
import { Durability } from './durability.js';

describe('Durability, which tracks which log entries are on disk,', () => {
  it('returns the sequence number of the write batch that makes a given index durable', () => {
    const durability = new Durability(2);
    durability.issue(5, 0);
    durability.issue(5, 1);
    durability.issue(9, 2);

    expect([2, 3, 5, 6, 9].map((index) => durability.sequenceFor(index))).toEqual([0, 1, 1, 3, 3]);
  });

  it('reports that the next write batch will make an index durable if no batch issued so far contains it', () => {
    const durability = new Durability(2);
    durability.issue(5, 0);

    expect(durability.sequenceFor(6)).toBe(durability.nextSequence);
  });

  it('treats all earlier batches as persisted when a batch is reported as persisted', () => {
    const durability = new Durability(0);
    for (const through of [1, 2, 3]) durability.issue(through, 0);

    durability.persisted(2);

    expect(durability.durableIndex).toBe(2);
    expect(durability.isDurable(2)).toBe(true);
    expect(durability.isDurable(3)).toBe(false);
  });

  it('ignores a repeated report that a batch was persisted', () => {
    const durability = new Durability(0);
    durability.issue(4, 0);

    expect(durability.persisted(1)).toBe(true);
    expect(durability.persisted(1)).toBe(false);
  });

  it('throws an invariant violation if a batch that was never issued is reported as persisted', () => {
    expect(() => new Durability(0).persisted(1)).toThrow(/only 0 were issued/);
  });

  it('does not count entries that were truncated while their batch was pending as durable', () => {
    const durability = new Durability(0);
    durability.issue(7, 0);
    durability.truncatedFrom(5);
    durability.issue(8, 1);

    durability.persisted(1);
    expect(durability.durableIndex).toBe(4);
    expect(durability.sequenceFor(5)).toBe(2);

    durability.persisted(2);
    expect(durability.durableIndex).toBe(8);
  });

  it('no longer counts entries as durable after they are truncated', () => {
    const durability = new Durability(7);

    durability.truncatedFrom(5);

    expect(durability.durableIndex).toBe(4);
  });

  it('reports when the oldest pending batch was issued', () => {
    const durability = new Durability(0);
    expect(durability.waitingSince).toBeUndefined();
    durability.issue(1, 10);
    durability.issue(2, 20);

    durability.persisted(1);

    expect(durability.waitingSince).toBe(20);
  });
});
