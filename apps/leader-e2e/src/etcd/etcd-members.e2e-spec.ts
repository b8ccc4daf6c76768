import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from '@jest/globals';
import { etcd } from '@quorumkit/leader/etcd';
import { type SharedLog } from '@quorumkit/leader/internal/testing';
import { EtcdAdministrator, hasEtcd, startEtcd, startEtcdCluster, type TestServer } from '@toystore/harness';
import { startEtcdLearner } from './etcd-learner.js';
import { EtcdProxy } from './etcd-proxy.js';

/** Longer than the test timeout, so a test fails if it waits for an unresponsive member. */
const callMs = 60_000;

(hasEtcd ? describe : describe.skip)('the etcd engine, given the addresses of several etcd members,', () => {
  const disposals: (() => Promise<unknown>)[] = [];
  afterEach(async () => {
    for (const dispose of disposals.splice(0).reverse()) await dispose();
  });

  function logOn(urls: readonly string[], options: { readonly callMs: number } = { callMs }): SharedLog {
    const log = etcd(urls, options).open('jobs');
    disposals.push(() => log.close());
    return log;
  }

  const append = (log: SharedLog, slot: number, after = `s${slot - 1}`, id = `s${slot}`): Promise<string> =>
    log.append(slot, slot === 1 ? 'genesis' : after, id, Buffer.from('record'));

  it('retries while etcd has no leader, and succeeds once etcd has elected a leader', async () => {
    const members = await startEtcdCluster(3);
    disposals.push(() => Promise.all(members.map((member) => member.dispose())));
    const log = logOn(
      members.map(({ url }) => url),
      { callMs: 3000 },
    );
    const others = members.slice(1);
    await Promise.all(others.map((member) => member.crash()));

    const early = log.open();

    await expect(early).rejects.toThrow(/ECONNREFUSED/);
    await expect(early).rejects.not.toHaveProperty('definite');
    await Promise.all(others.map((member) => member.restart()));
    let isOpen = false;
    while (!isOpen)
      isOpen = await log.open().then(
        () => true,
        () => false,
      );
    expect(await append(log, 1)).toBe('appended');
  });

  it('fails over from an etcd member that has lost its quorum', async () => {
    const [partitioned, other] = (await startEtcdCluster(2)) as [TestServer, TestServer];
    // This separate, healthy etcd server stands in for the members that still have a quorum.
    const server = await startEtcd();
    disposals.push(() => Promise.all([partitioned, other, server].map((member) => member.dispose())));
    await other.crash();
    const log = logOn([partitioned.url, server.url]);

    await log.open();

    expect(await append(log, 1)).toBe('appended');
  });

  it('fails over from an etcd learner, and from a host name that does not resolve', async () => {
    const server = await startEtcd();
    disposals.push(() => server.dispose());
    const learner = await startEtcdLearner(server);
    disposals.push(() => learner.dispose());
    // A DNS label has at most 63 characters, so resolving this name fails without a DNS query.
    const nowhere = `etcd://${'x'.repeat(64)}.example`;
    const log = logOn([learner.url, nowhere, server.url]);

    await log.open();

    expect(await append(log, 1)).toBe('appended');
    await expect(logOn([learner.url]).open()).rejects.toThrow(/not supported for learner.*voting members/);
    await expect(logOn([nowhere]).open()).rejects.toThrow(/x\.example:2379 does not respond: getaddrinfo/);
  });

  it('fails over from an etcd member that accepts connections but never responds', async () => {
    const server = await startEtcd();
    const silent = await EtcdProxy.before(server);
    disposals.push(
      () => server.dispose(),
      () => silent.dispose(),
    );
    const log = logOn([silent.url, server.url]);
    await log.open();
    silent.responses.set('', 'silence');

    expect(await append(log, 1)).toBe('appended');
    expect((await log.read(0, 10)).map(({ id }) => id)).toEqual(['genesis', 's1']);
  });

  it('notifies a watcher that reconnects, even if the revisions that the watcher missed were compacted', async () => {
    const server = await startEtcd();
    disposals.push(() => server.dispose());
    const [log, follower] = [logOn([server.url]), logOn([server.url])];
    await log.open();
    await follower.open();
    await append(log, 1);
    await server.restart();
    await log.read(0, 1).catch(() => undefined);
    await append(log, 2);
    await new EtcdAdministrator(server).compact();

    let isWoken = false;
    follower.follow(() => (isWoken = true));

    for (let slot = 3; !isWoken; slot++) {
      expect(await append(log, slot)).toBe('appended');
      await sleep(20);
    }
    expect((await follower.read(1, 2)).map(({ id }) => id)).toEqual(['s1', 's2']);
  });

  it('rejects an append whose preceding entry was lost when an etcd backup was restored', async () => {
    const server = await startEtcd();
    disposals.push(() => server.dispose());
    const [data, backup] = [join(server.folder, 'data'), join(server.folder, 'backup')];
    const [before, after] = [logOn([server.url]), logOn([server.url])];
    await before.open();
    await append(before, 1);
    await server.crash();
    cpSync(data, backup, { recursive: true });
    await server.restart();
    await before.read(0, 1).catch(() => undefined);
    expect(await append(before, 2, 's1', 'lost')).toBe('appended');

    await server.crash();
    rmSync(data, { recursive: true });
    cpSync(backup, data, { recursive: true });
    await server.restart();
    await after.open();
    // This write gets the same etcd revision as the write that was lost by restoring the backup.
    expect(await append(after, 2, 's1', 'other')).toBe('appended');

    await before.read(0, 1).catch(() => undefined);
    expect(await append(before, 3, 'lost', 's3')).toBe('refused');
    expect((await after.read(1, 10)).map(({ id }) => id)).toEqual(['s1', 'other']);
  });
});
