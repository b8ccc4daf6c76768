import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { FaultClient, type Fault, UndiciTransport } from '@toystore/contracts';

import { HmacAuthenticator } from '../auth/hmac-authenticator.js';
import { createJsonLogger } from '../log/json-logger.js';
import { bootService, clusterSecret as secret } from '../testing/boot-service.js';
import { CollectingSink } from '../testing/collecting-sink.js';
import { portOf, TinyInternalModule } from '../testing/tiny-store.js';

import type { DiskFaults } from './disk-faults.js';
import { FaultBoard } from './fault-board.js';
import { FaultsController } from './faults.controller.js';

class NotedDisk implements DiskFaults {
  readonly done: string[] = [];
  readonly counts = { refusedWrites: 1, failedSyncs: 2, delayedSyncs: 3, unsyncedBytes: 4 };
  fill(bytes: number): void {
    this.done.push(`full after ${bytes}`);
  }
  failSyncs(): void {
    this.done.push('syncs fail');
  }
  slowSyncs(ms: number): void {
    this.done.push(`syncs take ${ms}`);
  }
  loseUnsynced(): void {
    this.done.push('unsynced is lost');
  }
  clear(): void {
    this.done.push('clear');
  }
}

describe('a process with fault injection', () => {
  const sink = new CollectingSink();
  const logger = createJsonLogger({ level: 'info', worker: 'order-1', sink });
  let disk: NotedDisk;
  let board: FaultBoard;
  let died: string[];
  let blockedMs: number[];
  let app: NestFastifyApplication;
  let transport: UndiciTransport;
  let client: FaultClient;

  beforeEach(async () => {
    disk = new NotedDisk();
    died = [];
    blockedMs = [];
    board = new FaultBoard({
      points: ['before-send', 'before-reply'],
      disk,
      logger,
      kill: () => died.push(sink.lines.at(-1) ?? ''),
      block: (ms) => blockedMs.push(ms),
    });
    const lab = new HmacAuthenticator({ self: 'lab', secret });
    app = await bootService(
      { controllers: [FaultsController], providers: [{ provide: FaultBoard, useValue: board }] },
      { kind: 'internal', logger },
    );
    await app.listen(0, '127.0.0.1');
    const baseUrl = `http://127.0.0.1:${portOf(app)}`;
    transport = new UndiciTransport({ baseUrl, receiver: 'order-1', connections: 1, sign: (call) => lab.sign(call) });
    client = new FaultClient(transport);
  });
  afterEach(async () => {
    await transport.close();
    await app.close();
  });

  it("logs the fault and kills itself when it reaches a kill fault's code location for the configured number of times, and not earlier", async () => {
    await client.arm({ kind: 'kill', at: 'before-send', hit: 2 });

    board.pass('before-reply');
    expect(board.isNext('before-send')).toBe(false);
    board.pass('before-send');
    expect([died.length, board.isNext('before-send')]).toEqual([0, true]);
    board.pass('before-send', 'entry 7');

    expect(died).toEqual([expect.stringContaining('FAULT killed at before-send: entry 7')]);
    board.pass('before-send');
    expect(died).toHaveLength(1);
    expect(board.report().passages).toEqual([
      { point: 'before-send', count: 3 },
      { point: 'before-reply', count: 1 },
    ]);
  });

  it.each<[Fault, string]>([
    [{ kind: 'disk-full', bytes: 9 }, 'full after 9'],
    [{ kind: 'sync-error' }, 'syncs fail'],
    [{ kind: 'slow-sync', ms: 30 }, 'syncs take 30'],
    [{ kind: 'lose-unsynced' }, 'unsynced is lost'],
  ])('applies the fault %j to its disk until the fault is cleared, and reports it', async (fault, what) => {
    const armed = await client.arm(fault);
    const cleared = await client.clear();

    expect(disk.done).toEqual([what, 'clear']);
    expect(armed).toMatchObject({ kind: 'report', report: { armed: [fault], unsyncedBytes: 4, refusedWrites: 1 } });
    expect(cleared).toMatchObject({ kind: 'report', report: { armed: [] } });
  });

  it('blocks its event loop once for a block fault, after responding to the fault request', async () => {
    const response = await client.arm({ kind: 'block', ms: 5_000 });

    expect(response).toMatchObject({ kind: 'report', report: { blocks: 0 } });
    while (board.report().blocks === 0) await new Promise((resolve) => setTimeout(resolve, 1));
    expect(blockedMs).toEqual([5_000]);
    expect(await client.report()).toMatchObject({ report: { armed: [], blocks: 1 } });
  });

  it('does not kill itself at a kill point after the kill fault was cleared', async () => {
    await client.arm({ kind: 'kill', at: 'before-reply', hit: 1 });
    await client.clear();

    board.pass('before-reply');

    expect(died).toEqual([]);
  });

  it('rejects a kill fault that names an unsupported code location, and lists the supported ones', async () => {
    expect(await client.arm({ kind: 'kill', at: 'after-debit-answer', hit: 1 })).toEqual({
      kind: 'refused',
      detail: expect.stringContaining('it has only before-send, before-reply'),
    });
    expect(board.report().armed).toEqual([]);
  });

  it('rejects unsigned fault requests', async () => {
    const response = await fetch(`http://127.0.0.1:${portOf(app)}/faults`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ kind: 'sync-error' }),
    });

    expect(response.status).toBe(401);
    expect(disk.done).toEqual([]);
  });
});

describe('a process without fault injection', () => {
  it('has no /faults route, so FaultClient returns not_injectable', async () => {
    const logger = createJsonLogger({ level: 'silent', worker: 'order-1' });
    const app = await bootService({ imports: [TinyInternalModule] }, { kind: 'internal', logger });
    await app.listen(0, '127.0.0.1');
    const lab = new HmacAuthenticator({ self: 'lab', secret });
    const transport = new UndiciTransport({
      baseUrl: `http://127.0.0.1:${portOf(app)}`,
      receiver: 'order-1',
      connections: 1,
      sign: (call) => lab.sign(call),
    });

    const response = await new FaultClient(transport).arm({ kind: 'sync-error' });

    expect(response).toEqual({ kind: 'not_injectable' });
    await transport.close();
    await app.close();
  });
});
