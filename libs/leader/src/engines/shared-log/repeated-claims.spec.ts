import { describe, expect, it } from '@jest/globals';
import type { LogInput } from './member-effects.js';
import { SharedLogMember } from './shared-log-member.js';

describe('a member whose log server serves reads but rejects writes', () => {
  it('keeps trying to claim leadership, but emits the electionStarted trace event only once', () => {
    let ids = 0;
    const member = new SharedLogMember({
      self: { id: 'a', url: 'http://a', priority: 1, bootId: 'boot' },
      leaseMs: 1000,
      batchBytesMax: 1000,
      queueBytesMax: 1000,
      random: () => 0.5,
      newSlotId: () => `id-${++ids}`,
    });
    const inputs: LogInput[] = [{ kind: 'opened', snapshot: undefined }];
    const logged: string[] = [];
    const claims = new Set<string>();

    for (let now = 0; now < 10_000; now += 10) {
      const { calls, trace } = member.step(inputs.shift() ?? { kind: 'tick' }, now);
      logged.push(...trace.map(({ kind }) => kind));
      for (const call of calls) {
        if (call.kind === 'read')
          inputs.push({
            kind: 'slotsRead',
            slots: call.from > 0 ? [] : [{ slot: 0, id: 'genesis', record: Buffer.alloc(0) }],
          });
        if (call.kind !== 'append') continue;
        claims.add(call.id);
        inputs.push({ kind: 'appendCompleted', id: call.id, outcome: 'unknown' });
      }
    }

    expect(claims.size).toBeGreaterThan(5);
    expect(logged).toEqual(['electionStarted']);
  });
});
