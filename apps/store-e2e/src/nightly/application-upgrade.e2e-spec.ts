import { afterEach, describe, expect, it } from '@jest/globals';
import type { TestServer } from '@toystore/harness';
import type { Member } from '../earlier-release/upgraded-group.js';
import {
  engines,
  expectNoGaps,
  post,
  replace,
  runsTheJob,
  sendUnder,
  startGroup,
  stopGroup,
} from '../earlier-release/upgraded-jobs.js';

let server: TestServer | undefined;

afterEach(async () => {
  await stopGroup();
  await server?.dispose();
  server = undefined;
});

/** Asserts that a write on any member invalidates the entries of all members while `leader` leads. */
async function expectFreshReads(members: readonly Member[], leader: Member): Promise<void> {
  await sendUnder(leader, leader, '/price/initial');
  for (const writer of members) {
    for (const reader of members) await sendUnder(leader, reader, '/price', /"isHit":true/);
    await sendUnder(leader, writer, `/price/${writer.name}`);
    for (const reader of members) expect((await post(reader, '/price')).text).toContain(`"price":"${writer.name}"`);
  }
}

/** Replaces each member in turn, and checks the jobs and the cache under it and under the last one. */
async function replaceAll(members: readonly Member[], step: 'upgrade' | 'goBack'): Promise<void> {
  for (const member of members) {
    await replace(member, step);
    for (const leader of new Set([member, members.at(-1) as Member])) {
      await runsTheJob(leader);
      await expectFreshReads(members, leader);
    }
  }
}

for (const [place, isInstalled, startServer] of engines) {
  (isInstalled ? describe : describe.skip)(`an application with jobs and a cache, whose log is on ${place}`, () => {
    it('is upgraded member by member and rolled back: no read is stale, no due time is lost, and a pause keeps its runs', async () => {
      server = await startServer?.();
      const members = await startGroup(server);
      const [, second, last] = members;
      await sendUnder(last, last, '/schedule/user-7');

      await replaceAll(members, 'upgrade');
      await sendUnder(last, second, '/jobs/reminder/pause');
      await sendUnder(last, second, `/remind/${Date.now()}`);
      await replaceAll(members, 'goBack');

      expect(await sendUnder(last, last, '/jobs/reminder/history')).not.toContain('"outcome":"done"');
      await sendUnder(last, second, '/jobs/reminder/resume');
      await sendUnder(last, last, '/jobs/reminder/history', /"outcome":"done"/);
      expectNoGaps(await sendUnder(last, last, '/jobs/digest/history'));
      expectNoGaps(await sendUnder(last, last, '/jobs/tick/history'));
    }, 400_000);
  });
}
