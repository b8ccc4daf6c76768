import { describe, expect, it } from '@jest/globals';
import { until } from '@toystore/harness';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { startApplication } from '../../../test/http/server-application.js';
import type { CommittedEntry } from '../../group/replicated-log/state-machine.js';
import type { SharedLog } from '../../log-store/shared-log.js';
import { ReplicatedStateMachine } from '../../nest/decorators/replicated-state-machine.decorator.js';

describe('a proposal that waits behind a slow append', () => {
  it.each([
    ['is never appended once its deadline has rejected it', 50, ['slow', 'last']],
    ['is appended if its caller still waits', 60_000, ['slow', 'queued', 'last']],
  ])('%s', async (_, waitMs, expected) => {
    const applied: unknown[] = [];
    @ReplicatedStateMachine()
    class Commands {
      apply({ command }: CommittedEntry): void {
        applied.push(command);
      }
      snapshot(): null {
        return null;
      }
      restore(): void {}
    }
    const [memory, began, release] = [memoryEngine(), Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const open = (name: string): SharedLog => {
      const log = memory.open(name);
      const append: SharedLog['append'] = async (...write) => {
        if (Buffer.from(write[3]).includes('"slow"')) await (began.resolve(), release.promise);
        return log.append(...write);
      };
      return { ...log, append };
    };
    const settings = {
      name: 'main',
      engine: { ...memory, open },
      auth: 'none',
      limits: { deadlineMs: 60_000 },
    } as const;
    const { group } = await startApplication(settings, { providers: [Commands] });
    await until('a leader', () => group.election.state().serving);
    const slow = group.log.propose('slow');
    await began.promise;

    const queued = group.log.propose('queued', { deadline: performance.now() + waitMs });
    if (waitMs < 1000) await expect(queued).rejects.toMatchObject({ definite: true });
    release.resolve();
    await Promise.all([slow, group.log.propose('last')]);

    expect(applied).toEqual(expected);
  });
});
