import { expect, it } from '@jest/globals';
import type { MemberReply, MemberStatus } from '../../wire/calls/member-status.js';
import type { GroupReplica } from '../runtime/group-replica.js';
import { StatusWatch } from '../runtime/status-watch.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { ColocatedApplicationCheck } from './colocated-application-check.js';

/** Sets up a CLI script whose member URL is already served by an application with the global prefix `/api`. */
function script({ isFit = true, leader = 'web', leaseMs = 1000, heartbeatAt = 0 } = {}) {
  const clock = new ManualClock();
  const seenAt = clock.now() + heartbeatAt;
  const application = { answers: true };
  const replica = {
    config: { self: { id: 'command', url: 'http://here:3000', priority: 1 } },
    ports: { clock, engine: { leaderSeenWithinMs: leaseMs / 2 } },
    changes: new StatusWatch(clock),
    isOpen: true,
    leaderRef: () => (clock.now() < seenAt ? undefined : { id: 'web', url: 'http://there:3000/api' }),
  } as unknown as GroupReplica;
  clock.setTimer(seenAt, () => replica.changes.announce());
  const status = ({ url }: { readonly url: string }): MemberReply => {
    if (url !== 'http://here:3000/api') return { kind: 'silent', why: 'it answered 404' };
    return { kind: 'status', status: { id: 'other', leader, standalone: false } as MemberStatus };
  };
  const calls = {
    responds: () => Promise.resolve(application.answers),
    status: (member: { readonly url: string }) => Promise.resolve(status(member)),
    isFit: () => Promise.resolve(isFit),
  };
  return { clock, application, check: new ColocatedApplicationCheck(() => replica, calls) };
}

it("a CLI script that shares an application's member URL may lead only once the application has been down for 30 s, longer than a restart takes", async () => {
  const { clock, application, check } = script();

  const mayLead = [await check.run()];
  application.answers = false;
  for (const ms of [20_000, 9_000, 2_000]) {
    await clock.advance(ms);
    mayLead.push(await check.run());
  }
  application.answers = true;
  mayLead.push(await check.run());

  expect(mayLead).toEqual([false, false, false, true, true]);
});

it("a CLI script recognizes its application although the leader's next heartbeat takes 20 s", async () => {
  const { clock, check } = script({ leaseMs: 60_000, heartbeatAt: 20_000 });

  const [mayLead] = await Promise.all([check.run(), clock.advance(20_000)]);

  expect(mayLead).toBe(false);
});

it.each([
  ['is not fit to lead', { isFit: false }],
  ['belongs to another group with the same name', { leader: 'somebody else' }],
])(
  'a CLI script, which normally leaves leadership to the running application at the same member URL, may lead if that application %s',
  async (_, circumstances) => {
    const { check } = script(circumstances);

    expect([await check.run(), check.isObserver]).toEqual([true, false]);
  },
);
