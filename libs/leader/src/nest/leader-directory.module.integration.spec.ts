import { describe, expect, it } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { LeaderDirectory } from '../directory/leader-directory.js';
import { LeaderDirectoryModule } from './leader-directory.module.js';
import { InjectLeaderDirectory } from './tokens.js';

const directoryOf = (group: string) =>
  LeaderDirectoryModule.forRoot({
    group,
    members: [{ id: 'a', url: 'http://127.0.0.1:1', priority: 1 }],
    auth: 'none',
  });

describe('LeaderDirectoryModule', () => {
  it('injects the only LeaderDirectory without requiring a group name', async () => {
    @Injectable()
    class Caller {
      constructor(@InjectLeaderDirectory() readonly directory: LeaderDirectory) {}
    }

    const module = await Test.createTestingModule({ imports: [directoryOf('orders')], providers: [Caller] }).compile();

    expect(module.get(Caller).directory).toBe(module.get(LeaderDirectory));
  });

  it('provides the directory of each of two groups by its name', async () => {
    @Injectable()
    class Caller {
      constructor(
        @InjectLeaderDirectory('orders') readonly orders: LeaderDirectory,
        @InjectLeaderDirectory('mail') readonly mail: LeaderDirectory,
      ) {}
    }

    const imports = [directoryOf('orders'), directoryOf('mail')];
    const { orders, mail } = (await Test.createTestingModule({ imports, providers: [Caller] }).compile()).get(Caller);

    expect([orders, mail]).toEqual([expect.any(LeaderDirectory), expect.any(LeaderDirectory)]);
    expect(orders).not.toBe(mail);
  });
});
