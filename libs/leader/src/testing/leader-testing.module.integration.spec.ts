import { afterEach, expect, it, jest } from '@jest/globals';
import { Injectable, Module } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import type { Election } from '../group/election/election.js';
import { MemoryLogStore } from '../log-store/memory-log-store.js';
import { OnElected } from '../nest/decorators/leadership-hooks.decorator.js';
import { LeaderModule } from '../nest/leader.module.js';
import { electionToken } from '../nest/tokens.js';
import { LeaderTestingModule } from './leader-testing.module.js';

@Injectable()
class Reports {
  @OnElected()
  begin(): void {
    /* represents work that a test replaces */
  }
}

let module: TestingModule | undefined;
afterEach(() => module?.close());

/** Replaces the leadership hook with a spy, and resolves when the spy is called. */
function spied(reports: Reports): Promise<unknown> {
  return new Promise((resolve) => {
    jest.spyOn(reports, 'begin').mockImplementation((...fence: unknown[]) => resolve(fence[0]));
  });
}

it('LeaderTestingModule replaces the groups that the application was configured with', async () => {
  const useFactory = jest.fn(() => ({ members: 'a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3' }));
  @Module({ imports: [LeaderModule.forRootAsync({ useFactory })], providers: [Reports] })
  class AppModule {}
  module = await LeaderTestingModule.replaceIn(Test.createTestingModule({ imports: [AppModule] })).compile();
  const elected = spied(module.get(Reports));

  await module.init();

  await elected;
  expect(useFactory).not.toHaveBeenCalled();
});

it('a Jest spy that replaces a decorated method is called instead of the original method', async () => {
  const builder = Test.createTestingModule({ imports: [LeaderTestingModule.forGroups()], providers: [Reports] });
  module = await builder.compile();
  const elected = spied(module.get(Reports));

  await module.init();

  await expect(elected).resolves.toEqual({ group: 'main', term: 1 });
});

it('the factory of LeaderModule.forRootAsync can set the name of a single group', async () => {
  const group = { name: 'staging', members: 'a=http://a.invalid', auth: 'none', metrics: false } as const;
  const imports = [LeaderModule.forRootAsync({ useFactory: () => ({ ...group, logStore: new MemoryLogStore() }) })];

  const module = await Test.createTestingModule({ imports }).compile();

  expect(module.get<Election>(electionToken()).state().group).toBe('staging');
});
