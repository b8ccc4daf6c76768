import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Test } from '@nestjs/testing';
import { Restock } from '@toystore/domain/catalog';
import { catalogConfig, readCatalogConfig } from '../config/catalog.config.js';
import { RestockService } from './restock.service.js';

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] }));
afterEach(() => void jest.useRealTimers());

it.each([
  [undefined, 6],
  ['20s', 3],
])('restocks as a scheduled job, with RESTOCK_INTERVAL_MS=%s %i times a minute', async (interval, rounds) => {
  const round = jest.fn(async (_level: number) => ({ kind: 'skipped' }));
  const application = await Test.createTestingModule({
    imports: [ScheduleModule.forRoot()],
    providers: [
      RestockService,
      { provide: Restock, useValue: { round } },
      { provide: catalogConfig.KEY, useValue: readCatalogConfig({ RESTOCK_INTERVAL_MS: interval }) },
    ],
  }).compile();
  await application.init();
  expect(application.get(SchedulerRegistry).getIntervals()).toEqual(['restock']);

  jest.advanceTimersByTime(60_000);
  await application.close();
  jest.advanceTimersByTime(60_000);

  expect(round.mock.calls).toEqual(Array(rounds).fill([100]));
});
