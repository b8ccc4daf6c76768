import { describe, expect, it } from '@jest/globals';
import { type EngineTimes, leaseLimitOf } from '../engine-options.js';
import { decodeRecord } from './log-record.js';
import { SharedLogMember } from './shared-log-member.js';

/** A leader whose appends the test acknowledges one by one. Its first heartbeat is in flight. */
class Leader {
  readonly member: SharedLogMember;
  now = 0;
  sent = { id: '', at: 0, leaseMs: 0 };

  constructor(times: EngineTimes = {}) {
    this.member = new SharedLogMember({
      self: { id: 'a', url: 'http://a', priority: 1, bootId: 'boot' },
      leaseMs: 1000,
      leaseMsMax: leaseLimitOf(times),
      batchBytesMax: 1000,
      queueBytesMax: 1000,
      random: () => 0.5,
      newSlotId: () => `id-${this.now}`,
    });
    this.step({ kind: 'opened', snapshot: undefined });
    this.step({ kind: 'slotsRead', slots: [] });
    this.commitAfter(1);
  }

  /** Acknowledges the append in flight, and runs until the next one is sent. */
  commitAfter(ms: number): void {
    const { id } = this.sent;
    this.now += ms;
    this.step({ kind: 'appendCompleted', id, outcome: 'appended' });
    if (this.member.status().role !== 'leader') return this.step({ kind: 'slotsRead', slots: [] });
    if (this.sent.id !== id) return;
    this.now = this.member.nextDeadline();
    this.step({ kind: 'tick' });
  }

  private step(input: Parameters<SharedLogMember['step']>[0]): void {
    for (const call of this.member.step(input, this.now).calls)
      if (call.kind === 'append')
        this.sent = { id: call.id, at: this.now, leaseMs: decodeRecord(call.record).by.leaseMs ?? 0 };
  }
}

describe('a leader whose commits are slow', () => {
  it('relies on a longer lease only when its record is acknowledged', () => {
    const leader = new Leader();
    const first = leader.sent;

    leader.commitAfter(400);
    const [second, { leaseUntil }] = [leader.sent, leader.member.status()];
    leader.commitAfter(400);

    expect(second.leaseMs).toBe(2000);
    expect(leaseUntil).toBe(first.at + 1000);
    expect(leader.member.status().leaseUntil).toBe(second.at + 2000);
  });

  it('relies on a shorter lease as soon as it sends its record, which follows a single slow commit promptly', () => {
    const leader = new Leader();
    leader.commitAfter(600);
    const long = leader.sent;

    leader.commitAfter(1);

    expect(leader.sent).toMatchObject({ at: long.at + 1000 / 3, leaseMs: 1000 });
    expect(leader.member.status().leaseUntil).toBe(leader.sent.at + 1000);
  });

  it('states at most 30 s', () => {
    const leader = new Leader();

    for (const ms of [400, 500, 1000, 1400, 3000, 3900, 9000]) leader.commitAfter(ms);

    expect(leader.sent.leaseMs).toBe(30_000);
  });

  it('keeps an explicit lease', () => {
    const leader = new Leader({ leaseMs: 1000 });

    leader.commitAfter(400);

    expect(leader.sent.leaseMs).toBe(1000);
  });

  it('keeps its lease if the commit only seemed slow because the process was paused', () => {
    const leader = new Leader();

    leader.commitAfter(5000);

    expect(leader.sent).toMatchObject({ at: leader.now, leaseMs: 1000 });
  });
});
