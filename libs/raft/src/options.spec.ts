import { describe, expect, it } from '@jest/globals';
import { toReplicaId } from './ids.js';
import { parseRaftOptions, RaftOptionsError, type RaftOptionsInput } from './options.js';

const valid: RaftOptionsInput = {
  id: toReplicaId('a'),
  voters: [
    { id: toReplicaId('a'), priority: 1 },
    { id: toReplicaId('b'), priority: 2 },
  ],
  seed: 1,
};

function problemsOf(change: Partial<RaftOptionsInput>): readonly string[] {
  try {
    parseRaftOptions({ ...valid, ...change });
    return [];
  } catch (error) {
    if (error instanceof RaftOptionsError) return error.problems;
    throw error;
  }
}

describe('parseRaftOptions', () => {
  it('fills in the defaults and deep-freezes the result', () => {
    const options = parseRaftOptions({ ...valid, heartbeatIntervalMs: undefined });

    expect(options).toMatchObject({
      heartbeatIntervalMs: 100,
      electionTimeoutMinMs: 500,
      electionTimeoutMaxMs: 1000,
      maxInflightBatches: 2,
    });
    expect(Object.isFrozen(options) && Object.isFrozen(options.voters) && Object.isFrozen(options.voters[0])).toBe(
      true,
    );
  });

  it.each([
    ['a negative limit for the disk', { slowFsyncMs: -1 }, /slowFsyncMs must be an integer/],
    ['a string for a boolean option', { driverHandsOver: 'yes' as never }, /driverHandsOver must be true or false/],
    ['no voters', { voters: [] }, /at least this replica/],
    ['a group without this replica', { id: toReplicaId('z') }, /must include this replica/],
    ['a joining replica that is already a voter', { joining: true }, /a replica that is joining \(a\)/],
    [
      'a member context that is too long',
      { voters: [{ id: toReplicaId('a'), priority: 1, context: 'x'.repeat(1025) }] },
      /context of a/,
    ],
    ['a duplicate voter', { voters: [...valid.voters, ...valid.voters] }, /unique, repeated: a, b/],
    ['a negative priority', { voters: [{ id: toReplicaId('a'), priority: -1 }] }, /priority of a/],
    ['a heartbeat as long as the timeout', { heartbeatIntervalMs: 500 }, /two heartbeats/],
    ['an election timeout range too narrow to randomize', { electionTimeoutMaxMs: 500 }, /1.2 ×/],
    ['a fractional number of entries', { maxBatchEntries: 1.5 }, /maxBatchEntries must be an integer/],
    ['no seed', { seed: Number.NaN }, /seed must be an integer/],
  ])('rejects invalid options and names the problem: %s', (_name, change, problem) => {
    expect(problemsOf(change).join('; ')).toMatch(problem);
  });

  it('accepts a joining replica that is not one of the voters', () => {
    const options = parseRaftOptions({ ...valid, id: toReplicaId('z'), joining: true });

    expect(options).toMatchObject({ id: 'z', joining: true, voters: [{ id: 'a' }, { id: 'b' }] });
  });

  it('lists all problems in one error', () => {
    expect(problemsOf({ maxBatchBytes: 0, maxInflightBatches: 0, commitNoticeDelayMs: 101 })).toHaveLength(3);
  });
});
