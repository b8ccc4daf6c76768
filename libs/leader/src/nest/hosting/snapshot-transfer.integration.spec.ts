import { type Server as HttpServer, createServer as createHttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, jest } from '@jest/globals';
import type { Envelope } from '@quorumkit/raft';
import { Relay, until } from '@toystore/harness';
import { raft } from '../../group/options/raft-engine.js';
import type { PeerTransport } from '../../wire/transport/peer-transport.js';
import { HostedGroup } from './hosted-group.js';
import { Notes } from '../../../test/state-machines/notes.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { listenOnLoopback } from '../../../test/loopback.js';

const waitMsMax = 60_000;

// The machine may stall for seconds. Each wait in the tests has its own deadline.
jest.setTimeout(150_000);

const chunkBytes = 4096;

interface Member {
  readonly group: HostedGroup;
  readonly notes: Notes;
  stop(): Promise<void>;
}

/**
 * Sets up three members that use files and HTTP. The third is not started yet, and the leader has a snapshot of many
 * chunks.
 */
async function setUp() {
  const folder = await temporaryFolder('snapshot-transfer-');
  const ids = ['r1', 'r2', 'r3'];
  // A relay gives a member a fixed address, regardless of its process's port.
  const proxies = new Map(await Promise.all(ids.map(async (id) => [id, await Relay.to(undefined)] as const)));
  for (const proxy of proxies.values()) afterTest(() => proxy.close());
  const members = ids.map((id, position) => ({
    id,
    url: `http://127.0.0.1:${proxies.get(id)?.port}`,
    priority: 3 - position,
  }));
  /** Called for each chunk that is sent to r3. */
  const watch = { sending: (_offset: number, _snapshotIndex: number): void => undefined };
  const watched = (real: PeerTransport): PeerTransport => ({
    open: (receiver) => real.open(receiver),
    send: (envelope: Envelope) => {
      if (envelope.to === ('r3' as string) && envelope.message.kind === 'snapshotRequest')
        watch.sending(envelope.message.offset, envelope.message.snapshotIndex);
      real.send(envelope);
    },
    ignore: (from, requestId) => real.ignore?.(from, requestId),
    close: () => real.close(),
  });

  const start = async (id: string): Promise<Member> => {
    const group = new HostedGroup({
      name: 'g',
      nodeId: id,
      members,
      dataDir: join(folder, id),
      auth: 'none',
      firstStart: 'assumeNew',
      // With long timeouts, only the test starts elections, even if the machine stalls for seconds.
      electionTimeoutMs: [20_000, 30_000],
      engine: raft({ snapshotChunkBytes: chunkBytes, trailingEntries: 0, priorityTakeoverStableMs: 0 }),
      limits: { snapshotEveryEntries: 200 },
      decorate: { transport: watched },
    });
    const server = await listen(group);
    (proxies.get(id) as Relay).targetPort = (server.address() as AddressInfo).port;
    const notes = new Notes();
    const fail = (error: Error): void => expect(error).toBeUndefined();
    await group.start({
      stateMachine: notes,
      hooks: { elected: async () => undefined, deposed: async () => undefined },
      observer: {},
      onFatal: fail,
    });
    group.replica?.allowServing();
    let stopped: Promise<void> | undefined;
    const stop = (): Promise<void> => (stopped ??= stopMember(group, server));
    afterTest(stop);
    return { group, notes, stop };
  };

  const leader = await start('r1');
  await start('r2');
  leader.group.election.nominate();
  await until('r1 to lead', () => leader.group.election.state().serving === true, waitMsMax);
  await Promise.all(Array.from({ length: 400 }, (_, count) => leader.group.log.propose(`${count}`.padEnd(1000, '.'))));
  await until(
    'the log to be compacted',
    () => (leader.group.replica?.running.status().firstLogIndex ?? 0) > 1,
    waitMsMax,
  );
  return { leader, start, watch, toR3: proxies.get('r3') as Relay };
}

async function listen(group: HostedGroup): Promise<HttpServer> {
  const server = createHttpServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const received = group.http?.receive(Buffer.concat(chunks), request.socket) ?? Promise.resolve(undefined);
      received
        .then((result) => response.writeHead(result === undefined ? 204 : 200).end(result))
        .catch((error: Error) => response.writeHead(403).end(error.message));
    });
  });
  await listenOnLoopback(server);
  return server;
}

async function stopMember(group: HostedGroup, server: HttpServer): Promise<void> {
  await group.stop();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
}

const isCaughtUp = (follower: Member, leader: Member): boolean =>
  follower.notes.notes.length === leader.notes.notes.length;

describe('a snapshot transfer over HTTP', () => {
  it('resumes at its last offset after the connection was interrupted', async () => {
    const { leader, start, watch, toR3 } = await setUp();
    const cutAt = 10 * chunkBytes;
    const before: number[] = [];
    const whileCut: number[] = [];
    const after: number[] = [];
    let firstSnapshot: number | undefined;
    watch.sending = (offset, snapshotIndex) => {
      // Entries that the leader has applied in the meantime may cause another snapshot, which starts at offset 0.
      if (snapshotIndex !== (firstSnapshot ??= snapshotIndex)) {
        toR3.isCut = false;
        return;
      }
      // Break the connection only once, because the chunk at `cutAt` may be sent again after the connection is
      // restored.
      if (offset === cutAt && whileCut.length === 0) toR3.cut();
      (toR3.isCut ? whileCut : whileCut.length > 0 ? after : before).push(offset);
      // The leader has noticed the failure and retried, so restore the connection.
      if (whileCut.length === 3) toR3.isCut = false;
    };

    const follower = await start('r3');
    await until('the snapshot to be installed', () => isCaughtUp(follower, leader), waitMsMax);

    expect(before.at(-1)).toBe(cutAt - chunkBytes);
    expect(whileCut).toEqual([cutAt, cutAt, cutAt]);
    expect(Math.min(...after)).toBeGreaterThanOrEqual(cutAt);
    expect(after.length).toBeGreaterThan(10);
    expect(follower.notes.notes).toEqual(leader.notes.notes);

    await follower.stop();
    const restarted = await start('r3');
    await until('what it stored to be read', () => isCaughtUp(restarted, leader), waitMsMax);
    expect(restarted.notes.notes).toEqual(leader.notes.notes);
  });

  it('restarts from the beginning if the receiver restarted midway, because partial snapshots are discarded', async () => {
    const { leader, start, watch, toR3 } = await setUp();
    const cutAt = 10 * chunkBytes;
    const after: number[] = [];
    let isRestarted = false;
    watch.sending = (offset) => {
      if (offset === cutAt && !isRestarted) toR3.cut();
      if (isRestarted) after.push(offset);
    };
    const first = await start('r3');
    await until('a third of it to be sent', () => toR3.isCut, waitMsMax);

    await first.stop();
    const second = await start('r3');
    isRestarted = true;
    toR3.isCut = false;
    await until('the snapshot to be installed', () => isCaughtUp(second, leader), waitMsMax);

    expect(after.filter((offset) => offset === 0).length).toBeGreaterThan(0);
    expect(second.notes.notes).toEqual(leader.notes.notes);
  });
});
