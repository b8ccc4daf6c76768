import { afterEach, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { UndiciTransport } from '@toystore/contracts';
import { lengthenDeadlines } from '@toystore/harness';
import { statusTable } from '../cli/tables.js';
import { entriesBehind, type StatusReport } from '../observation/status-report.js';
import { runOnMembers } from './member-store.js';

lengthenDeadlines(UndiciTransport);

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Runs `status` on fake processes, which are healthy apart from the fields given by process name. */
async function statusOf(changes: Readonly<Record<string, object>>): Promise<StatusReport> {
  const start = async (id: string, fields: object = {}): Promise<{ id: string; url: string }> => {
    const healthy = { role: 'follower', term: 2, commitIndex: 5, appliedIndex: 5, groupId: 'import-a-1', fit: true };
    const body = JSON.stringify({ ...healthy, currency: 'USD', checks: { any: 'ready' }, ...fields, ...changes[id] });
    const server = createServer((_, response) => response.end(body));
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return { id, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  };
  const frontends = [await start('frontend-1'), await start('frontend-2')];
  const replicas = [await start('order-1', { role: 'leader' }), await start('order-2'), await start('order-3')];
  const settings = {
    CLUSTER_SECRET: 'a'.repeat(32),
    CATALOG_URL: (await start('catalog', { frontends })).url,
    MEMBERS: replicas.map(({ id, url }) => `${id}=${url};1`).join(),
  };
  return (await runOnMembers(settings, { kind: 'status' })) as StatusReport;
}

describe('the verdict of `status` on whether the store can sell', () => {
  const leaderless = { checks: { leader: 'no leader' } };

  it.each([
    ['order-1 cannot sell (no session)', { 'order-1': { checks: { sales: 'no session' } } }],
    ['catalog cannot sell (read-only)', { catalog: { checks: { log: 'read-only' } } }],
    [
      'order-1 leads the order replicas, but no frontend reaches it',
      { 'frontend-1': leaderless, 'frontend-2': leaderless },
    ],
  ])('is that orders are refused if %s', async (why, changes) => {
    expect((await statusOf(changes)).ordersRefused).toBe(why);
  });

  it('is unknown without a frontend', async () => {
    expect((await statusOf({ catalog: { frontends: [] } })).ordersUnknown).toBe('no frontend was found');
  });

  it('only names a frontend that cannot sell while another can', async () => {
    const report = await statusOf({ 'frontend-2': leaderless, 'order-1': { checks: { shutdown: 'draining' } } });

    expect([report.ordersRefused, report.ordersUnknown]).toEqual([undefined, undefined]);
    expect(statusTable(report)).toContain('frontend-2: no leader.');
  });
});

describe('`status` on members of different stores', () => {
  it.each([
    ['has imported another backup', { groupId: null, origin: 'import-b' }, 'same backup'],
    ['leads under an old STORE_NAME', { groupId: 'old', role: 'leader', term: 9, sharesLog: true }, 'STORE_NAME'],
  ])('names the member that %s, and not the leader', async (_, fields, remedy) => {
    const report = await statusOf({ 'order-3': { ...fields, commitIndex: 90 } });

    expect(report.leader).toBe('order-1');
    expect(report.services.map((each) => entriesBehind(each, report.services))).toEqual([0, 0, 0, null]);
    expect(statusTable(report).match(/\S+(?= belongs to another store)/g)).toEqual(['order-3']);
    expect(statusTable(report)).toContain(remedy);
  });

  it('accepts a member of the same import that has not learned the group id yet', async () => {
    const report = await statusOf({ 'order-3': { groupId: null, origin: 'import-a', role: 'preCandidate' } });

    expect(statusTable(report)).not.toMatch(/another store|different stores/);
  });

  it.each([
    [
      'order-1 (import-a-1), order-2 (b), order-3 (c) belong to different stores',
      { 'order-2': { groupId: 'b' }, 'order-3': { groupId: 'c' } },
    ],
    ['order-1, order-3 each claim to be the leader', { 'order-3': { role: 'leader', groupId: null } }],
  ])('reports that %s', async (finding, changes) => {
    expect(statusTable(await statusOf(changes))).toContain(finding);
  });
});
