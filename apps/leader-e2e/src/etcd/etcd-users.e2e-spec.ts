import { generateKeyPairSync } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type Election,
  electionToken,
  LeaderModule,
  type ReplicatedLog,
  replicatedLogToken,
  ReplicatedStateMachine,
} from '@quorumkit/leader';
import { etcd, type EtcdOptions } from '@quorumkit/leader/etcd';
import { type SharedLog } from '@quorumkit/leader/internal/testing';
import {
  EtcdAdministrator,
  hasEtcd,
  startEtcd,
  TestAuthority,
  type TestCertificate,
  type TestServer,
} from '@toystore/harness';
import { EtcdProxy } from './etcd-proxy.js';

/** The timeout is long enough that only an unresponsive server triggers it, not a stall of the test machine. */
const callMs = 30_000;
const credentials = { username: 'app', password: 'app' };
// Use a closed local port, so that requests to the leader's URL never leave this machine.
process.env['LEADER_URL'] = 'http://127.0.0.1:1';

@ReplicatedStateMachine('jobs')
class Nothing {
  apply(): void {}
  snapshot(): void {}
  restore(): void {}
}

(hasEtcd ? describe : describe.skip)('a group on an etcd with authentication', () => {
  let server: TestServer;
  let administrator: EtcdAdministrator;
  const disposals: (() => Promise<void>)[] = [];
  beforeEach(async () => {
    server = await startEtcd();
    disposals.push(() => server.dispose());
    administrator = new EtcdAdministrator(server);
  });
  afterEach(async () => {
    for (const dispose of disposals.splice(0).reverse()) await dispose();
  });

  function logWith(options: EtcdOptions, url = server.url): SharedLog {
    const log = etcd(url, { callMs, ...options }).open('jobs');
    disposals.push(() => log.close());
    return log;
  }

  /** Returns a function that appends the next log entry. It does not retry, so the test sees every failed call. */
  function writerOn(log: SharedLog): () => Promise<string> {
    let slot = 0;
    return () => {
      slot++;
      return log.append(slot, slot === 1 ? 'genesis' : `s${slot - 1}`, `s${slot}`, Buffer.from('record'));
    };
  }

  /** Restarts etcd with signed auth tokens, which are valid for `ttl` and until its users change. */
  async function signTokens(ttl: string): Promise<void> {
    const { publicKey, privateKey } = generateKeyPairSync('rsa', {
      modulusLength: 2048,
      publicKeyEncoding: { type: 'spki', format: 'pem' },
      privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    });
    const [publicFile, privateFile] = [join(server.folder, 'jwt.pub'), join(server.folder, 'jwt.key')];
    writeFileSync(publicFile, publicKey);
    writeFileSync(privateFile, privateKey);
    const keys = `pub-key=${publicFile},priv-key=${privateFile},sign-method=RS256`;
    await server.restart(['--auth-token', `jwt,${keys},ttl=${ttl}`]);
  }

  it('keeps working when adding etcd users invalidates its signed auth token', async () => {
    await signTokens('1h');
    await administrator.enable();
    const log = logWith({ credentials });
    await log.open();
    const write = writerOn(log);
    expect(await write()).toBe('appended');

    await administrator.addUser('ada');

    expect(await write()).toBe('appended');
    expect((await log.read(1, 10)).length).toBe(2);
  });

  it('keeps working when its signed auth token has expired', async () => {
    // etcd rounds the expiry down to a whole second, so a token for 1 s can expire as soon as it is issued.
    await signTokens('4s');
    await administrator.enable();
    const log = logWith({ credentials });
    await log.open();
    const write = writerOn(log);
    expect(await write()).toBe('appended');

    await sleep(5100);

    expect(await write()).toBe('appended');
  });

  it('keeps working when a restarted etcd member has lost its auth tokens', async () => {
    await administrator.enable();
    const log = logWith({ credentials });
    await log.open();
    const write = writerOn(log);
    await write();
    await server.restart();
    // The first read after the etcd restart may fail on a broken connection, but never on the lost auth token.
    const outcome = await log.read(1, 1).catch((error: Error) => error.message);
    expect(String(outcome)).not.toMatch(/token/);

    expect(await write()).toBe('appended');
  });

  it("still notifies a follower of new log entries after the follower's auth token has become invalid, although it only watches the log", async () => {
    await signTokens('1h');
    await administrator.enable();
    const [log, follower] = [logWith({ credentials }), logWith({ credentials })];
    await log.open();
    await follower.open();
    const write = writerOn(log);
    await administrator.addUser('ada');
    await server.restart();
    await log.read(1, 1).catch(() => undefined);

    let isWoken = false;
    follower.follow(() => (isWoken = true));

    // Keep appending, because the follower's failed etcd watch restarts only after a delay and may miss appends.
    while (!isWoken) {
      expect(await write()).toBe('appended');
      await sleep(20);
    }
  });

  it('continues when authentication is enabled and disabled while it runs', async () => {
    const log = logWith({ credentials });
    await log.open();
    const write = writerOn(log);
    expect(await write()).toBe('appended');

    await administrator.enable();
    expect(await write()).toBe('appended');
    await administrator.disable();
    expect(await write()).toBe('appended');
    await administrator.enableAgain();
    expect(await write()).toBe('appended');
  });

  it("can combine a password with a client certificate only if the certificate has no common name, because etcd's JSON gateway rejects one", async () => {
    await administrator.enable();
    const authority = new TestAuthority(server.folder);
    const { caFile } = authority;
    const url = await administrator.secure(authority, { wantsCertificates: true });
    const open = (certificate: TestCertificate): Promise<void> =>
      logWith({ credentials, tls: { caFile, ...certificate } }, url).open();

    await expect(open(authority.sign('app'))).rejects.toThrow(
      /common name \(CN\): set tls\.certFile to a certificate without one/,
    );
    await open(authority.sign('nameless', '/O=shop'));
  });

  it('keeps working after the password in its password file has changed', async () => {
    await signTokens('1h');
    await administrator.enable();
    const passwordFile = join(server.folder, 'password');
    writeFileSync(passwordFile, 'app\n');
    const log = logWith({ credentials: { username: 'app', passwordFile } });
    await log.open();
    const write = writerOn(log);
    await write();

    await administrator.changePassword('app', 'n/e:w');
    await expect(log.read(1, 1)).rejects.toThrow(/no user app with this password/);
    rmSync(passwordFile);
    while (!String(await log.read(1, 1).catch(String)).includes('passwordFile cannot be read')) await sleep(50);
    writeFileSync(passwordFile, 'n/e:w\n');

    // After etcd rejects a password, the client waits briefly before it authenticates again, so poll until it has.
    let found = await log.read(1, 1).catch(() => undefined);
    while (found === undefined) {
      await sleep(50);
      found = await log.read(1, 1).catch(() => undefined);
    }
    expect(await write()).toBe('appended');
  });

  it('starts even if only the etcd root user may read the status of an etcd member', async () => {
    await administrator.enable();
    const proxy = await EtcdProxy.before(server);
    disposals.push(() => proxy.dispose());
    const denied = { status: 403, body: { code: 7, message: 'etcdserver: permission denied' } };
    proxy.responses.set('/v3/maintenance/status', denied);
    proxy.responses.set('/v3/maintenance/alarm', denied);
    proxy.responses.set('/version', { status: 200, body: { etcdserver: '3.5.9', etcdcluster: '3.5.0' } });
    const log = logWith({ credentials }, proxy.url);

    await log.open();

    expect(await writerOn(log)()).toBe('appended');
    expect(log.advice).toEqual([expect.stringContaining('upgrade to 3.5.23')]);
  });

  it('keeps its leader serving when adding an etcd user invalidates its auth token, and does not repeat its warning about an outdated etcd', async () => {
    await signTokens('1h');
    await administrator.enable();
    const proxy = await EtcdProxy.before(server);
    disposals.push(() => proxy.dispose());
    proxy.responses.set('/v3/maintenance/status', { status: 200, body: { version: '3.5.9' } });
    // The lease is long, so that a stall of the test machine does not depose the leader.
    const engine = etcd(proxy.url, { callMs, leaseMs: 60_000, credentials });
    @Module({
      imports: [LeaderModule.forRoot({ metrics: false, groups: [{ name: 'jobs', engine, auth: 'none' }] })],
      providers: [Nothing],
    })
    class AppModule {}
    const warnings: string[] = [];
    const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => warnings.push(line) };
    const app = await NestFactory.createApplicationContext(AppModule, { logger });
    disposals.push(() => app.close());
    const election = app.get<Election>(electionToken('jobs'));
    while (!election.state().serving) await sleep(20);

    await administrator.addUser('ada');
    await app.get<ReplicatedLog>(replicatedLogToken('jobs')).propose('after that');

    expect(election.state().serving).toBe(true);
    expect(warnings.filter((line) => /etcd/.test(line))).toEqual([expect.stringContaining('upgrade to 3.5.23')]);
  });

  it('rejects an etcd whose storage is full, even without permission to read the etcd alarms', async () => {
    await server.restart(['--quota-backend-bytes', String(4 * 1024 * 1024)]);
    const first = logWith({});
    await first.open();
    const fill = async (): Promise<void> => {
      for (let slot = 1; slot < 20; slot++)
        await first.append(slot, slot === 1 ? 'genesis' : `s${slot - 1}`, `s${slot}`, Buffer.alloc(1024 * 1024));
    };
    await expect(fill()).rejects.toThrow(/storage is full/);
    const proxy = await EtcdProxy.before(server);
    disposals.push(() => proxy.dispose());
    const denied = { status: 403, body: { code: 7, message: 'etcdserver: permission denied' } };
    for (const path of ['/v3/maintenance/status', '/v3/maintenance/alarm']) proxy.responses.set(path, denied);

    await expect(logWith({}, proxy.url).open()).rejects.toMatchObject({ code: 'SHARED_LOG_REFUSED' });
  });
});
