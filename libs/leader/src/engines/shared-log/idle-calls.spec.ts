import { describe, expect, it } from '@jest/globals';
import type { ReplicaId } from '@quorumkit/raft';
import type { GroupInput } from '../../group/runtime/group-driver.js';
import { jobsLeaseMs, pooledJobsTimes } from '../engine-options.js';
import type { LogCall, LogInput } from './member-effects.js';
import { SharedLogMember } from './shared-log-member.js';
import { SimulatedLog } from '../../../test/shared-log/simulated-log.js';

interface Setup {
  readonly leaseMs?: number;
  readonly pollMs?: number;
  readonly isReluctant?: boolean;
}

/** A group in virtual time, whose simulated database responds and notifies within a microsecond. */
class QuietGroup {
  readonly log = new SimulatedLog();
  readonly members = new Set<SharedLogMember>();
  calls: LogCall[] = [];
  now = 0;

  constructor(private readonly notifies = true) {}

  start(id: string, { leaseMs = jobsLeaseMs, pollMs, isReluctant = false }: Setup = {}): SharedLogMember {
    const member = new SharedLogMember({
      self: { id, url: `http://${id}`, priority: 1, bootId: id, pollMs },
      leaseMs,
      batchBytesMax: 1000,
      queueBytesMax: 1000,
      random: () => 0.5,
      newSlotId: () => `slot-${this.log.length}`,
    });
    this.members.add(member);
    this.input(member, { kind: 'reluctant', isReluctant });
    this.input(member, { kind: 'opened', snapshot: undefined, lastSlot: this.log.length - 1 });
    return member;
  }

  /** Starts the first member, and returns a function that kills it. */
  startLeader(): () => void {
    const leader = this.start('leader');
    const presence = this.log.openPresence();
    this.input(leader, { kind: 'presenceChanged', presence });
    return () => {
      this.members.delete(leader);
      this.log.endPresence(presence);
    };
  }

  pass(ms: number): void {
    for (const end = this.now + ms; this.now < end; this.now += 10)
      for (const member of this.members) this.input(member, { kind: 'tick' });
  }

  input(member: SharedLogMember, input: LogInput | GroupInput): void {
    for (const call of member.step(input, this.now).calls) {
      this.now += 0.001;
      this.calls.push(call);
      this.input(member, this.log.respond(call));
      if (call.kind === 'append' && this.notifies) for (const each of this.members) this.input(each, { kind: 'woken' });
    }
  }
}

describe('a group with its log in a database, where a dead leader is detected by its closed connection before its 20 s lease expires', () => {
  it.each([jobsLeaseMs, 1000])(
    "makes only 9 writes and at most 120 reads in an idle minute, regardless of the follower's own lease setting (%d ms)",
    (leaseMs) => {
      const group = new QuietGroup();
      group.startLeader();
      group.start('follower', { leaseMs });
      group.pass(1000);
      group.calls = [];

      group.pass(60_000);

      expect(group.calls.filter(({ kind }) => kind === 'append')).toHaveLength(9);
      expect(group.calls.filter(({ kind }) => kind === 'read').length).toBeLessThanOrEqual(120);
    },
  );

  it('reports the leader to a new member without waiting for a heartbeat', () => {
    const group = new QuietGroup();
    group.startLeader();

    const follower = group.start('follower');
    group.pass(700);

    expect(follower.status().leader).toBe('leader');
  });

  it.each([0, 200, 400])(
    'replaces a killed leader within a second, even if a member that prefers not to lead polls the database %d ms before the successor does',
    (lagMs) => {
      const group = new QuietGroup();
      const kill = group.startLeader();
      group.start('api', { isReluctant: true });
      group.pass(lagMs);
      const worker = group.start('worker');
      group.pass(1190 - lagMs);

      kill();
      group.pass(1000);

      expect(worker.status().role).toBe('leader');
    },
  );

  it('lets a member that starts after the leader was killed take over within a second', () => {
    const group = new QuietGroup();
    group.startLeader()();

    const restarted = group.start('restarted');
    group.pass(1000);

    expect(restarted.status().role).toBe('leader');
  });
});

describe('a group behind a pooler, which has no notifications and waits for the lease of a dead leader', () => {
  const options = pooledJobsTimes;

  it('makes only 12 writes, and 30 reads for each follower, in an idle minute', () => {
    const group = new QuietGroup(false);
    group.start('leader', options);
    group.start('follower', options);
    group.pass(11_000);
    group.calls = [];

    group.pass(60_000);

    expect(group.calls.filter(({ kind }) => kind === 'append')).toHaveLength(12);
    expect(group.calls.filter(({ kind }) => kind === 'read')).toHaveLength(30);
  });

  it.each<[string, GroupInput]>([
    ['steps down', { kind: 'stepDown', reason: 'a test' }],
    ['transfers leadership', { kind: 'transferLeadership', target: 'follower' as ReplicaId }],
  ])('lets a follower that has just polled take over when the leader %s', (_what, input) => {
    const group = new QuietGroup(false);
    const leader = group.start('leader', options);
    const follower = group.start('follower', options);
    group.pass(4100);

    group.input(leader, input);
    group.pass(2100);

    expect(follower.status().role).toBe('leader');
  });

  it.each([0, 700, 1400])('replaces a killed leader within 13 s if the follower started %d ms after it', (lagMs) => {
    const group = new QuietGroup(false);
    const leader = group.start('leader', options);
    group.pass(lagMs);
    const follower = group.start('follower', options);
    group.pass(5100 - lagMs);

    group.members.delete(leader);
    group.pass(13_000);

    expect(follower.status().role).toBe('leader');
  });
});
