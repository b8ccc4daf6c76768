import { describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { TaskFailure } from './task-failure.js';

describe('the failure of an Nx task', () => {
  it.each([
    ['reaches a task of the same command', '7', 1000, true],
    ['does not reach a task of another command', '8', 1000, false],
    ['does not reach a later command with the same process id', '7', 3000, false],
  ])('%s', (_title, commandId, startedAtMs, isAnnounced) => {
    const checkout = temporaryFolder();
    const other = new TaskFailure(checkout, commandId, startedAtMs);
    expect(other.isAnnounced()).toBe(false);

    new TaskFailure(checkout, '7', 1000).announce(2000);

    expect(other.isAnnounced()).toBe(isAnnounced);
  });
});
