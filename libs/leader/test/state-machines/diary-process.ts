import 'reflect-metadata';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { filter, firstValueFrom } from 'rxjs';
import type { Election } from '../../src/group/election/election.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import type { ReplicatedLog } from '../../src/group/replicated-log/replicated-log.js';
import { electionToken, replicatedLogToken } from '../../src/nest/tokens.js';
import { Diary } from './diary.js';

/**
 * A test process with a one-member group that appends text notes to a state machine (the diary) until it is killed. It
 * takes snapshots constantly, so it is usually killed while it writes or deletes snapshot files.
 *
 * Its argument is the data directory. It prints `open <text of the diary as JSON>`, and then the number of each
 * acknowledged note.
 */
async function main([dataDir = '']: readonly string[]): Promise<void> {
  @Module({
    imports: [
      LeaderModule.forRoot({
        serveFrom: 'bootstrap',
        metrics: false,
        groups: [
          {
            name: 'diary',
            nodeId: 'a',
            members: [{ id: 'a', url: 'http://127.0.0.1:1', priority: 1 }],
            dataDir,
            auth: 'none',
            limits: { snapshotEveryEntries: 10 },
          },
        ],
      }),
    ],
    providers: [Diary],
  })
  class DiaryModule {}

  const app = await NestFactory.createApplicationContext(DiaryModule, { logger: ['fatal'] });
  const log = app.get<ReplicatedLog<string, number>>(replicatedLogToken('diary'));
  await firstValueFrom(
    app.get<Election>(electionToken('diary')).state$.pipe(filter(({ serving }) => serving === true)),
  );
  const { text } = app.get(Diary);
  await print(`open ${JSON.stringify(text)}`);
  for (let number = text.split('\n').length; ; number++) {
    await log.propose(`${number}\n`);
    await print(`${number}`);
  }
}

/** Resolves when the line has been written to stdout. `writeSync` would throw if a slow reader let the pipe fill up. */
function print(line: string): Promise<unknown> {
  return new Promise((resolve) => process.stdout.write(`${line}\n`, resolve));
}

await main(process.argv.slice(2));
