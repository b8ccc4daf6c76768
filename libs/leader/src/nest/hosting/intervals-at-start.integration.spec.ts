import { expect, it } from '@jest/globals';
import { Injectable, Module } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import { CommandCounter } from '../../../test/state-machines/counters.js';

@ReplicatedStateMachine('g')
class Counter extends CommandCounter {}

it('an application with an invalid @LeaderInterval does not start, and the error names the method', async () => {
  const text = '60000' as unknown as number;
  @Injectable()
  class Jobs {
    @LeaderInterval('g', 0) zero(): void {}
    @LeaderInterval('g', -5) negative(): void {}
    @LeaderInterval('g', NaN) unset(): void {}
    @LeaderInterval('g', Infinity) never(): void {}
    @LeaderInterval('g', text) text(): void {}
    @LeaderInterval('g', 30 * 86_400_000) monthly(): void {}
  }
  @Module({ imports: [LeaderTestingModule.forGroups({ groups: ['g'] })], providers: [Counter, Jobs] })
  class App {}
  const module = await Test.createTestingModule({ imports: [App] }).compile();

  const start = module.init();

  await expect(start).rejects.toMatchObject({
    code: 'INVALID_OPTIONS',
    problems: [
      '@LeaderInterval on Jobs.zero needs a number of milliseconds above 0, got 0',
      '@LeaderInterval on Jobs.negative needs a number of milliseconds above 0, got -5',
      '@LeaderInterval on Jobs.unset needs a number of milliseconds above 0, got NaN',
      '@LeaderInterval on Jobs.never needs a number of milliseconds above 0, got Infinity',
      "@LeaderInterval on Jobs.text needs a number of milliseconds above 0, got '60000'",
    ],
  });
});
