import { describe, expect, it } from '@jest/globals';
import { InvalidOptionsError } from '../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../primitives/member.js';
import { ManualClock } from '../testing/manual-clock.js';
import { LeaderDirectory } from './leader-directory.js';
import type { MemberCalls } from '../wire/calls/member-calls.js';
import { type MemberReply, parseMemberStatus } from '../wire/calls/member-status.js';
import { afterTest } from '../../test/after-test.js';

interface Instance {
  readonly role: 'leader' | 'follower';
  readonly term: number;
  /** The id of the leader that this instance reports. A leader reports itself. */
  readonly names: string | undefined;
  readonly leaseIsOver?: boolean;
}

const urlOf = (id: string): string => `http://${id}.invalid`;
const service = 'http://service.invalid';

/** Simulates the instances of an application, and a service address that routes to one of them. */
class Instances implements MemberCalls {
  readonly all = new Map<string, Instance>();
  behindService = 'a';

  async status({ id, url }: MemberOptions): Promise<MemberReply> {
    const name = url === service ? this.behindService : (/\/\/(\w+)\./.exec(url)?.[1] ?? '');
    const instance = this.all.get(name);
    if (instance === undefined) return { kind: 'gone', why: 'nobody listens' };
    const { role, term, names, leaseIsOver = false } = instance;
    const status = parseMemberStatus(id, {
      id: name,
      term,
      role,
      leader: names === undefined ? null : { id: names, url: urlOf(names) },
      lastLogIndex: 1,
      lastLogTerm: 1,
      leaderContactAgeMs: leaseIsOver ? 300 : 0,
    });
    return status === undefined ? { kind: 'silent', why: 'another member' } : { kind: 'status', status };
  }

  nominate(): Promise<never> {
    throw new Error('Nobody outside knows whom to nominate.');
  }

  hint(): Promise<never> {
    throw new Error('No hint is expected.');
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

function setUp(instances: Readonly<Record<string, Instance>>) {
  const clock = new ManualClock(1000);
  const calls = new Instances();
  for (const [name, instance] of Object.entries(instances)) calls.all.set(name, instance);
  const directory = new LeaderDirectory({ group: 'jobs', addresses: [`${service}/`], auth: 'none' }, { clock, calls });
  afterTest(() => directory.close());
  directory.start();
  const leads = (id: string): Promise<void> => clock.until(() => directory.current()?.id === id, `${id} to be found`);
  return { clock, calls, directory, leads };
}

describe('a LeaderDirectory that is configured with one service address instead of a member list', () => {
  it("queries the leader that an instance reports, and calls that leader at the leader's own URL", async () => {
    const { directory, leads } = setUp({
      a: { role: 'follower', term: 3, names: 'b' },
      b: { role: 'leader', term: 3, names: 'b' },
    });

    await leads('b');

    expect(directory.current()).toEqual({ id: 'b', url: urlOf('b'), term: 3 });
  });

  it('finds the next leader after the previous one has exited', async () => {
    const { calls, leads } = setUp({ a: { role: 'leader', term: 3, names: 'a' } });
    await leads('a');

    calls.all.delete('a');
    calls.behindService = 'c';
    calls.all.set('c', { role: 'leader', term: 4, names: 'c' });

    await leads('c');
  });

  it.each<[string, Instance]>([
    ['whose lease has expired', { role: 'leader', term: 3, names: 'b', leaseIsOver: true }],
    ['that itself follows another leader', { role: 'follower', term: 4, names: 'c' }],
  ])("does not trust a follower's report of who leads if it names an instance %s", async (_, named) => {
    const { clock, calls, directory, leads } = setUp({ a: { role: 'follower', term: 3, names: 'b' }, b: named });

    await clock.advance(1000);
    expect(directory.current()).toBeUndefined();

    calls.all.set('c', { role: 'leader', term: 4, names: 'c' });
    calls.all.set('a', { role: 'follower', term: 4, names: 'c' });
    await leads('c');
  });

  it('prefers the highest term when two instances report themselves as the leader', async () => {
    const { calls, directory, leads } = setUp({
      a: { role: 'leader', term: 3, names: 'a' },
      b: { role: 'leader', term: 4, names: 'b' },
    });
    await leads('a');

    // The directory now queries both instances: `a` because it is the known leader, and `b` because the service address
    // routes to it.
    calls.behindService = 'b';
    directory.reportFailure({ id: 'a', url: urlOf('a'), term: 3 }, new Error('it did not respond'));

    await leads('b');
  });

  it.each([
    [{ addresses: [] }, /must have 1–31 entries/],
    [{ addresses: ['service:3000'] }, /is not a valid http URL/],
    [{ addresses: [service], members: [{ id: 'a', url: urlOf('a'), priority: 1 }] }, /not both/],
  ])(
    'rejects an address list that is empty, has an invalid URL or is combined with a member list: %j',
    (options, problem) => {
      const make = (): LeaderDirectory => new LeaderDirectory({ group: 'jobs', auth: 'none', ...options });

      expect(make).toThrow(InvalidOptionsError);
      expect(make).toThrow(problem);
    },
  );
});
