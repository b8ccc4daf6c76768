import { afterEach, describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { until } from '../store-under-test.js';
import { previousRelease } from './earlier-release.js';
import { groupSecret } from './request-log.js';
import { type Member, UpgradedGroup } from './upgraded-group.js';

const engines: readonly [string, boolean, (() => Promise<TestServer>) | undefined][] = [
  ['the local disks of its members', true, undefined],
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
];

for (const [place, isInstalled, startServer] of engines) {
  (isInstalled ? describe : describe.skip)(
    `a replica group that runs the previous release, with its log on ${place}`,
    () => {
      let server: TestServer | undefined;
      let group: UpgradedGroup | undefined;
      afterEach(async () => {
        await group?.dispose();
        await server?.dispose();
      });

      it('is upgraded member by member and rolled back: no command is lost or applied twice, all members agree, and none logs the secret', async () => {
        server = await startServer?.();
        group = await UpgradedGroup.start(previousRelease, server?.url);
        await group.progress();
        const [first, second, third] = group.members as [Member, Member, Member];

        await group.replace(second, 'tested');
        await group.replace(third, 'tested');
        await group.replace(first, 'tested', { losesDisk: true });
        await group.replace(third, 'earlier');
        await group.replace(first, 'earlier');
        await group.replace(second, 'earlier', { losesDisk: true });
        const { acknowledged, ledgers } = await group.end();

        expect(ledgers[0]?.faults).toEqual([]);
        expect(ledgers[0]?.last).toMatchObject(acknowledged);
        expect(ledgers).toEqual([ledgers[0], ledgers[0], ledgers[0]]);
        expect(group.members.flatMap(({ leaks }) => leaks)).toEqual([]);

        // That check fails if a release sends the secret in a header that the previous one passes on to its application.
        const headers = { 'x-leader-secret': groupSecret, 'x-new-header': groupSecret };
        await first.transport.request({ method: 'POST', path: '/leader/new-route', headers, deadlineMs: 30_000 });
        await until('the call is logged', async () => first.leaks.length > 0);
        expect(first.leaks).toEqual([expect.stringContaining('x-new-header')]);
        expect(first.leaks[0]).not.toContain('x-leader-secret');
      }, 400_000);

      // Members on etcd call each other as they do on PostgreSQL.
      if (startServer === startEtcd) return;

      it('is upgraded member by member without a secret, and a later LEADER_SECRET closes its routes', async () => {
        server = await startServer?.();
        group = await UpgradedGroup.start(previousRelease, server?.url, { AUTH: 'optional', LEADER_SECRET: '' });
        await group.progress();
        const { members } = group;
        const statusOf = async ({ transport }: Member, headers = {}): Promise<number> =>
          (await transport.request({ method: 'GET', path: '/leader/log', headers, deadlineMs: 30_000 })).status;

        for (const member of members) await group.replace(member, 'tested');
        for (const member of members) {
          member.env['LEADER_SECRET'] = groupSecret;
          await member.end('SIGTERM');
          member.start();
          await until(`${member.name} listens`, async () => (await member.ledger()) !== undefined);
        }
        await group.progress();
        const { acknowledged, ledgers } = await group.end();

        expect(ledgers[0]).toMatchObject({ faults: [], last: acknowledged });
        expect(ledgers).toEqual([ledgers[0], ledgers[0], ledgers[0]]);
        for (const member of members) {
          const statuses = [await statusOf(member), await statusOf(member, { 'x-leader-secret': groupSecret })];
          expect([statuses, member.leaks]).toEqual([[401, 200], []]);
        }
      }, 400_000);
    },
  );
}
