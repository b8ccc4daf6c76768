import 'reflect-metadata';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type Election, electionToken, LeaderCron, LeaderJobs, LeaderModule } from '@quorumkit/leader';
import { freePort } from '@quorumkit/leader/testing';
import { until } from './store-under-test.js';

/** The folder of a one-member group of 0bb942a, with a paused job (`resting`) and a keyed run (`yearly`, `ticket-1`). */
const fixture = fileURLToPath(new URL('../fixtures/jobs-1.tar.gz', import.meta.url));

@Injectable()
class Jobs {
  @LeaderCron('0 0 1 1 *', { name: 'yearly' })
  yearly(): void {}

  @LeaderCron('0 0 2 1 *', { name: 'resting' })
  resting(): void {}
}

@Module({ providers: [Jobs] })
class JobsModule {}

let dataDir: string;
let app: INestApplication | undefined;

afterEach(async () => {
  await app?.close();
  await rm(dataDir, { recursive: true, force: true });
});

describe('the jobs that 0bb942a has stored', () => {
  it('keep their history, their keys and their pause', async () => {
    dataDir = await mkdtemp(join(tmpdir(), 'toystore-jobs-'));
    await promisify(execFile)('tar', ['-xzf', fixture, '-C', dataDir]);
    const port = await freePort();
    const member = { id: 'a', url: `http://127.0.0.1:${port}`, priority: 1 };
    const group = { name: 'main', nodeId: member.id, members: [member], dataDir, auth: 'none' } as const;
    const imports = [LeaderModule.forRoot({ metrics: false, groups: [group] })];
    app = await NestFactory.create({ module: JobsModule, imports }, { logger: false, abortOnError: false });

    await app.listen(port, '127.0.0.1');
    const election = app.get<Election>(electionToken('main'));
    await until('the member leads', () => Promise.resolve(election.state().inOffice));

    const jobs = app.get(LeaderJobs);
    expect(await jobs.history('yearly')).toContainEqual(expect.objectContaining({ key: 'ticket-1', outcome: 'done' }));
    expect(await jobs.run('yearly', { key: 'ticket-1' })).toMatchObject({ replayed: true });
    await expect(jobs.run('resting')).rejects.toMatchObject({ reason: 'paused' });
  }, 120_000);
});
