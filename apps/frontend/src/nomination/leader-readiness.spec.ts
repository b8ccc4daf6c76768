import { describe, expect, it } from '@jest/globals';
import { leaderReadiness } from './leader-readiness.js';

const leader = { id: 'order-3', url: 'http://order-3', term: 7 };
const lacksLeader = { ready: true, lacks: expect.stringContaining('no order can be placed') };

describe('leaderReadiness', () => {
  it.each([
    ['knows the leader', { leader, hasFoundLeader: true, hasHeartbeatStarted: true }, { ready: true }],
    ['has just started', { hasFoundLeader: false, hasHeartbeatStarted: false }, { ready: false }],
    ['found no leader within its first heartbeat', { hasFoundLeader: false, hasHeartbeatStarted: true }, lacksLeader],
    ['has lost the leader', { hasFoundLeader: true, hasHeartbeatStarted: false }, lacksLeader],
  ])(
    "reports a frontend as not ready only during its initial search for the order service's leader (case: the frontend %s)",
    (_, found, expected) => {
      expect(leaderReadiness({ leader: undefined, ...found })).toMatchObject(expected);
    },
  );
});
