import 'reflect-metadata';
import { writeSync } from 'node:fs';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { filter, firstValueFrom } from 'rxjs';
import type { Election } from '../../src/group/election/election.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import { FaultyFileOps } from '../../src/log-store/testing/faulty-file-ops.js';
import type { ReplicatedLog } from '../../src/group/replicated-log/replicated-log.js';
import { electionToken, replicatedLogToken } from '../../src/nest/tokens.js';
import { CommandCounter } from '../state-machines/counters.js';

// The write is synchronous, so a printed line is not lost even if the process exits immediately afterwards.
const print = (line: string): void => void writeSync(1, `${line}\n`);

/**
 * This program runs a single-member group whose disk fails an fsync of the log during operation. Its arguments are the
 * data directory and the error code. It prints `acknowledged <n>` for each proposal, then `failing`, and then each
 * later file operation.
 */
async function main([dataDir = '', code = 'EIO']: readonly string[]): Promise<void> {
  let disk: FaultyFileOps | undefined;

  @Module({
    imports: [
      LeaderModule.forRoot({
        serveFrom: 'bootstrap',
        metrics: false,
        groups: [
          {
            name: 'counter',
            nodeId: 'a',
            members: [{ id: 'a', url: 'http://127.0.0.1:1', priority: 1 }],
            dataDir,
            auth: 'none',
            decorate: { files: (real) => (disk = new FaultyFileOps(real)) },
          },
        ],
      }),
    ],
    providers: [CommandCounter],
  })
  class FailingModule {}

  const app = await NestFactory.createApplicationContext(FailingModule, { logger: ['fatal'] });
  const log = app.get<ReplicatedLog<number, number>>(replicatedLogToken('counter'));
  await firstValueFrom(
    app.get<Election>(electionToken('counter')).state$.pipe(filter(({ serving }) => serving === true)),
  );
  for (let count = 1; count <= 20; count++) {
    if (count === 11 && disk !== undefined) {
      let failed = false;
      disk.plan = ({ operation, path }) => {
        if (failed) print(`afterwards ${operation}`);
        if (failed || operation !== 'syncData' || !path.endsWith('.wal')) return undefined;
        failed = true;
        print('failing');
        return { kind: 'fail', code };
      };
    }
    try {
      await log.propose(count);
    } catch (error) {
      // The failed fsync should end the process with code 1 before a proposal rejects. Code 3 shows that it did not.
      print(`refused ${String(error)}`);
      process.exit(3);
    }
    print(`acknowledged ${count}`);
  }
  process.exit(0);
}

await main(process.argv.slice(2));
