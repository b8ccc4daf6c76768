import { describe, expect, it } from '@jest/globals';

import { wholeCollection } from './cache-key.js';
import { emptyFloors, floorOf, raiseFloor, raiseGlobalFloor } from './floors.js';

const at = (sequence: number, epoch = 1) => ({ epoch, sequence });

describe('version floors (the oldest version that may still be cached for a key)', () => {
  it('rise with a newer invalidation, and are unchanged by a late or duplicate one', () => {
    const floors = emptyFloors(10);

    expect([
      raiseFloor(floors, 'p/a', at(9)),
      raiseFloor(floors, 'p/a', at(8)),
      raiseFloor(floors, 'p/a', at(9)),
    ]).toEqual([true, false, false]);
    expect(floorOf(floors, 'p/a')).toEqual(at(9));
    expect(floorOf(floors, 'p/b')).toEqual(at(0, 0));
  });

  it('compare versions by epoch (the run of the data owner) first, and only then by write sequence number', () => {
    const floors = emptyFloors(10);
    raiseFloor(floors, 'p/a', at(1, 2));

    expect(raiseFloor(floors, 'p/a', at(100, 1))).toBe(false);
    expect(floorOf(floors, 'p/a')).toEqual(at(1, 2));
  });

  it('apply to every key of a collection, and to no other key, when the collection is invalidated', () => {
    const floors = emptyFloors(10);
    raiseFloor(floors, wholeCollection('p'), at(5));

    expect([floorOf(floors, 'p/a'), floorOf(floors, 'q/a')]).toEqual([at(5), at(0, 0)]);
  });

  it('are merged into one cache-wide floor when there are too many, the least recently raised first', () => {
    const floors = emptyFloors(2);
    raiseFloor(floors, 'p/a', at(3));
    raiseFloor(floors, 'p/b', at(4));
    raiseFloor(floors, 'p/a', at(5));
    raiseFloor(floors, 'p/c', at(6));

    expect([...floors.byKey.keys()]).toEqual(['p/a', 'p/c']);
    expect(floorOf(floors, 'p/b')).toEqual(at(4));
    expect(floorOf(floors, 'p/never-seen')).toEqual(at(4));
  });

  it('do not decrease when the floor for the whole cache is given a version older than its current one', () => {
    const floors = emptyFloors(2);
    raiseGlobalFloor(floors, at(7));
    raiseGlobalFloor(floors, at(0, 1));

    expect(floors.global).toEqual(at(7));
  });
});
