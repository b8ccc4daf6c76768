import { setTimeout as sleep } from 'node:timers/promises';
import type { INestApplication } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { LeaderJobs } from '@quorumkit/leader';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import request from 'supertest';
import { AppModule } from '../src/app.module';

describe('the report job', () => {
  let app: INestApplication;

  beforeEach(async () => {
    // The testing module replaces the group with a single in-memory instance, which is the leader.
    const builder = Test.createTestingModule({ imports: [AppModule] });
    const module = await LeaderTestingModule.replaceIn(builder).compile();
    app = module.createNestApplication();
    await app.listen(0, '127.0.0.1');
  });

  afterEach(() => app.close());

  it('runs on schedule and is listed by GET /reports/runs', async () => {
    const jobs = app.get(LeaderJobs);
    while (!(await jobs.list({ name: 'report' }))[0]?.last) await sleep(100);

    const response = await request(app.getHttpServer()).get('/reports/runs').expect(200);

    expect(response.body).toContainEqual(expect.objectContaining({ outcome: 'done' }));
  });
});
