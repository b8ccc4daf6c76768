import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Test } from '@nestjs/testing';
import { Restock } from '@toystore/domain/catalog';
import { catalogConfig, readCatalogConfig } from '../config/catalog.config.js';
import { RestockService } from './restock.service.js';

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] }));
afterEach(() => void jest.useRealTimers());

it.each([
  [{}, 6],
  [{ RESTOCK_INTERVAL_MS: '20s' }, 3],
])(
  'RestockService runs every RESTOCK_INTERVAL_MS (10 s by default): the environment %j gives %i runs a minute',
  async (env, rounds) => {
    const round = jest.fn(async (_level: number) => ({ kind: 'skipped' }));
    const application = await Test.createTestingModule({
      imports: [ScheduleModule.forRoot()],
      providers: [
        RestockService,
        { provide: Restock, useValue: { round } },
        { provide: catalogConfig.KEY, useValue: readCatalogConfig(env) },
      ],
    }).compile();
    await application.init();
    expect(application.get(SchedulerRegistry).getIntervals()).toEqual(['restock']);

    jest.advanceTimersByTime(60_000);
    await application.close();
    jest.advanceTimersByTime(60_000);

    expect(round.mock.calls).toEqual(Array(rounds).fill([100]));
  },
);
