import { describe, expect, it } from '@jest/globals';
import type { Term } from '@quorumkit/raft';
import type { Slot } from '../../log-store/shared-log.js';
import { encodeRecord } from './log-record.js';
import type { LogInput } from './member-effects.js';
import { SharedLogMember } from './shared-log-member.js';

const startWaitMs = 5000;

/**
 * Returns when a member first claims leadership, in ms, if it starts at 0 ms and is asked to take over at 100 ms.
 * `writes` are the records that another member appends.
 */
function firstClaimAt(writes: readonly (readonly [at: number, kind: 'claim' | 'release'])[]): number {
  const member = new SharedLogMember({
    self: { id: 'low', url: 'http://low', priority: 1, bootId: 'low' },
    leaseMs: 1000,
    startWaitMs,
    batchBytesMax: 1000,
    queueBytesMax: 1000,
    random: () => 0.5,
    newSlotId: () => 'own',
  });
  const by = { id: 'high', url: 'http://high', priority: 2, bootId: 'high' };
  const slots = writes.map(([at, kind], offset): Slot & { at: number } => {
    const after = offset === 0 ? 'genesis' : `id-${offset}`;
    const record = encodeRecord({ kind, term: 1, by, after, first: 1, entries: [], to: undefined } as never);
    return { at, slot: offset + 1, id: `id-${offset + 1}`, record };
  });
  const inputs: LogInput[] = [{ kind: 'opened', snapshot: undefined }];
  for (let now = 0; now < 2 * startWaitMs; now += 10) {
    const input = now === 100 ? ({ kind: 'nominate', observedTerm: 1 as Term } as const) : inputs.shift();
    for (const call of member.step(input ?? { kind: 'tick' }, now).calls) {
      if (call.kind === 'append') return now;
      if (call.kind === 'read')
        inputs.push({ kind: 'slotsRead', slots: slots.filter(({ slot, at }) => slot >= call.from && at <= now) });
    }
  }
  return Infinity;
}

describe('a member that starts while another has a higher priority', () => {
  it('waits a limited time before claiming leadership of a new group or after a step-down, so that the higher-priority member can go first', () => {
    const released = [
      [0, 'claim'],
      [0, 'release'],
    ] as const;

    for (const claimAt of [firstClaimAt([]), firstClaimAt(released)]) {
      expect(claimAt).toBeGreaterThanOrEqual(startWaitMs);
      expect(claimAt).toBeLessThan(startWaitMs + 200);
    }
  });

  it("does not wait for the higher-priority member when a failed leader's lease expires", () => {
    expect(firstClaimAt([[0, 'claim']])).toBeLessThan(1500);
    expect(firstClaimAt([[500, 'claim']])).toBeLessThan(2000);
  });
});
