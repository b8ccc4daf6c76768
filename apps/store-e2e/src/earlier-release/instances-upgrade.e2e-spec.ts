import { afterEach, describe, expect, it } from '@jest/globals';
import type { TestServer } from '@toystore/harness';
import type { Member } from './upgraded-group.js';
import { engines, replace, sendUnder, startGroup, stopGroup } from './upgraded-jobs.js';

let server: TestServer | undefined;
let price = 0;

afterEach(async () => {
  await stopGroup();
  await server?.dispose();
  server = undefined;
});

/** Checks that each member reaches `leader`, and that no member serves a price that another has replaced. */
async function expectToServe(leader: Member, members: readonly Member[]): Promise<void> {
  for (const writer of members) {
    await sendUnder(leader, writer, '/members/forwarded', new RegExp(`^201 ${leader.name} at`));
    if (price > 0) for (const reader of members) await sendUnder(leader, reader, '/price', /"isHit":true/);
    await sendUnder(leader, writer, `/price/${++price}`);
    for (const reader of members)
      expect(JSON.parse(await sendUnder(leader, reader, '/price'))).toMatchObject({ price: String(price) });
  }
}

for (const [place, isInstalled, startServer] of engines) {
  (isInstalled ? describe : describe.skip)(`instances with their log on ${place}`, () => {
    it('forward requests and invalidate their caches under a leader of either release, and after a rollback', async () => {
      price = 0;
      server = await startServer?.();
      const members = await startGroup(server, { LISTED: 'true' });
      const [first, second, old] = members;

      await replace(first, 'upgrade');
      await replace(second, 'upgrade');
      for (const leader of [old, first]) await expectToServe(leader, members);
      for (const member of members) await sendUnder(first, member, '/members/responding', /member-\d.*member-\d/);
      const forwarded = await sendUnder(first, second, '/members/forwarded');
      await replace(first, 'goBack');
      await expectToServe(first, members);
      await sendUnder(first, second, '/members/responding', /member-1.*member-3/);

      expect(forwarded).toBe(`${first.name} at ${new URL(second.url).host}`);
      expect(members.flatMap(({ leaks }) => leaks)).toEqual([]);
    }, 400_000);
  });
}
