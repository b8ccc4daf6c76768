import type { INestApplication } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import request from 'supertest';
import { AppModule } from '../src/app.module';

describe('the counter API', () => {
  let app: INestApplication;

  beforeEach(async () => {
    // The testing module replaces the group with a single in-memory instance, which is the leader.
    const builder = Test.createTestingModule({ imports: [AppModule] });
    const module = await LeaderTestingModule.replaceIn(builder).compile();
    app = module.createNestApplication();
    await app.listen(0, '127.0.0.1');
  });

  afterEach(() => app.close());

  const add = (amount: number, key: string) =>
    request(app.getHttpServer()).post('/counter').set('Idempotency-Key', key).send({ amount });

  it('adds the amount only once when an Idempotency-Key is repeated', async () => {
    await add(5, 'first').expect(201, { total: 5, replayed: false });
    await add(2, 'second').expect(201, { total: 7, replayed: false });

    await add(5, 'first').expect(201, { total: 5, replayed: true });

    await request(app.getHttpServer()).get('/counter').expect(200, { total: 7 });
  });

  it('responds with 400 to an addition without an Idempotency-Key', async () => {
    await request(app.getHttpServer()).post('/counter').send({ amount: 1 }).expect(400);
  });

  it('responds with 422 to an addition that would overflow, and leaves the total unchanged', async () => {
    await add(5, 'first').expect(201);

    await add(Number.MAX_SAFE_INTEGER, 'second').expect(422);

    await request(app.getHttpServer()).get('/counter').expect(200, { total: 5 });
  });
});
