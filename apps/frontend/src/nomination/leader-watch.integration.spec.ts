import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Test } from '@nestjs/testing';
import { type Leader, LeaderDirectory } from '@quorumkit/leader';
import { createJsonLogger, JsonLogger, Readiness } from '@toystore/service';
import { BehaviorSubject } from 'rxjs';
import { frontendConfig } from '../config/frontend.config.js';
import { heartbeatName, LeaderWatch } from './leader-watch.js';

const leader: Leader = { id: 'order-3', url: 'http://order-3', term: 7 };

async function watch({
  heartbeatIntervalMs = 60_000,
  checkLeader = async () => undefined,
  survey = () => [],
}: { heartbeatIntervalMs?: number; survey?: () => readonly object[]; checkLeader?: () => Promise<void> } = {}) {
  const lines: string[] = [];
  const logger = createJsonLogger({
    level: 'info',
    worker: 'frontend-1',
    sink: { write: (line) => lines.push(line), flush: () => undefined },
  });
  const known = new BehaviorSubject<Leader | undefined>(undefined);
  const did: string[] = [];
  const directory = {
    start: () => void did.push('start'),
    leader$: () => known,
    checkLeader,
    survey: async () => survey(),
  };
  const application = await Test.createTestingModule({
    imports: [ScheduleModule.forRoot()],
    providers: [
      LeaderWatch,
      Readiness,
      { provide: LeaderDirectory, useValue: directory },
      { provide: JsonLogger, useValue: logger },
      { provide: frontendConfig.KEY, useValue: { heartbeatIntervalMs } },
    ],
  }).compile();
  application.useLogger(false);
  await application.init();
  return { application, known, did, lines, leaderWatch: application.get(LeaderWatch) };
}

describe('LeaderWatch (tracks the leader of the order replicas for the frontend)', () => {
  it('starts leader discovery at startup', async () => {
    const { application, did } = await watch();
    expect(did).toEqual(['start']);

    await application.close();
  });

  it('registers its heartbeat with Nest’s scheduler at the default interval, and removes it at shutdown', async () => {
    const { application } = await watch({ heartbeatIntervalMs: 3000 });
    const scheduler = application.get(SchedulerRegistry);
    expect(scheduler.getIntervals()).toEqual([heartbeatName]);

    await application.close();

    expect(scheduler.getIntervals()).toEqual([]);
  });

  it('starts no heartbeat while the previous heartbeat is still running', async () => {
    let beats = 0;
    const { promise: secondBeat, resolve: response } = Promise.withResolvers<void>();
    let release: () => void = () => undefined;
    const { application } = await watch({
      heartbeatIntervalMs: 1,
      checkLeader: () => {
        beats += 1;
        if (beats === 2) response();
        return new Promise((resolve) => {
          release = resolve;
        });
      },
    });
    expect(application.get(SchedulerRegistry).getIntervals()).toEqual([heartbeatName]);

    while (beats === 0) await new Promise((resolve) => setImmediate(resolve));
    for (let turn = 0; turn < 50; turn++) await new Promise((resolve) => setImmediate(resolve));
    expect(beats).toBe(1);
    release();
    await secondBeat;

    release();
    await application.close();
  });

  it('keeps hasFoundLeader true after the leader that it found is lost', async () => {
    const { application, known, leaderWatch, lines } = await watch();
    expect(leaderWatch.hasFoundLeader).toBe(false);

    known.next(leader);
    expect(leaderWatch.leader).toBe(leader);
    known.next(undefined);

    expect(leaderWatch.hasFoundLeader).toBe(true);
    expect(leaderWatch.leader).toBeUndefined();
    expect(lines.map((line) => JSON.parse(line) as object)).toMatchObject([
      { message: 'leader unknown' },
      { message: 'leader known', leader: 'order-3', term: 7 },
      { message: 'leader unknown' },
    ]);
    await application.close();
  });
});

describe('the readiness of a frontend without an order leader', () => {
  afterEach(() => void jest.restoreAllMocks());

  const replica = (id: string, status: object = {}): object => ({
    member: { id },
    reply: { kind: 'status', status: { leader: 'order-3', term: 7, leaderContactAgeMs: 20, ...status } },
  });
  const refusing = { member: { id: 'order-3' }, reply: { kind: 'gone', why: 'ECONNREFUSED' } };

  it.each<[boolean, string, (now: number) => readonly object[]]>([
    [false, 'the replicas follow a leader that it cannot reach', () => [replica('order-1'), refusing]],
    [false, 'it rejects a working leader', () => [replica('order-3', { inOffice: true })]],
    [true, 'the leader has died', (now) => [replica('order-1', { leaderContactAgeMs: now }), refusing]],
    [true, 'one election follows another', (now) => [replica('order-1', { term: now }), refusing]],
    [true, 'the leader is not serving yet', () => [replica('order-1'), replica('order-3', { inOffice: false })]],
    [true, 'no replica responds', () => [refusing]],
  ])('is %s after three heartbeats if %s', async (expected, _, repliesAt) => {
    let now = 0;
    const { application, known, leaderWatch } = await watch({ survey: () => repliesAt(now) });
    jest.spyOn(performance, 'now').mockImplementation(() => now);
    const isReady = async (): Promise<boolean> => (await application.get(Readiness).report()).ready;
    const seen: boolean[] = [];

    for (now of [0, 3000, 6000]) {
      await leaderWatch.heartbeat();
      seen.push(await isReady());
    }
    known.next(leader);
    known.next(undefined);
    seen.push(await isReady());
    await application.close();

    expect(seen).toEqual([true, true, expected, true]);
  });
});
