import { expect, it } from '@jest/globals';
import { isUnreachable } from './better-placed.js';
import { OwnDelays } from './own-delays.js';

it.each([
  [5, true],
  [4000, false],
])(
  'timeouts of the calls to a leader whose timer was %i ms late show that it is unreachable: %s',
  (lateMs, expected) => {
    const call = (id: string, callMs = 1) => ({ id, url: `http://${id}.invalid`, callMs });
    const reports = [...'abc'].map((id) => ({
      ...call(id),
      canLead: true,
      priority: 1,
      peers: id === 'a' ? [call('b'), call('c')] : [call('a', 3001)],
    }));
    const delays = new OwnDelays();

    delays.ticked({ at: 5000, lateMs, cpuMs: 0 });

    expect(isUnreachable('a', { reports, memberCount: 3, busyMs: 0, hasStalled: delays.hasStalled })).toBe(expected);
  },
);
