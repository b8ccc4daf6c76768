import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Controller, Get, type INestApplication, Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { filter, firstValueFrom } from 'rxjs';
import { postgres } from './engines/postgres/index.js';
import { hasPostgres, startPostgres } from './engines/testing/server-process.js';
import {
  Election,
  electionToken,
  ForwardToLeader,
  InjectElection,
  LeaderCron,
  LeaderJobsModule,
  LeaderModule,
} from './index.js';
import { runProgram } from '../test/hosting/example-program.js';
import { freePort } from './testing/free-port.js';

// example: quick-start-service
@Injectable()
class ReportsService {
  private readonly logger = new Logger(ReportsService.name);

  @LeaderCron('*/5 * * * * *', { name: 'report' })
  writeReport() {
    this.logger.log(`Report written by process ${process.pid}`);
  }
}
// end

// example: quick-start-feature
@Module({ providers: [ReportsService] })
class ReportsModule {}
// end

@Module({
  imports: [LeaderModule.forRoot({ isGlobal: true }), LeaderJobsModule.forRoot({ public: true }), ReportsModule],
})
class AppModule {}

@Controller('reports')
class ReportsController {
  constructor(@InjectElection() private readonly election: Election) {}

  @Get('author')
  @ForwardToLeader()
  author() {
    return { leader: this.election.state().id };
  }
}

// The quick start says that `isGlobal` lets a feature module inject the package's providers.
Module({ controllers: [ReportsController] })(ReportsModule);

function rootModuleOnPostgres() {
  // example: quick-start-postgres
  @Module({
    imports: [
      LeaderModule.forRoot({ isGlobal: true, engine: postgres(process.env.DATABASE_URL) }),
      LeaderJobsModule.forRoot({ public: true }),
      ReportsModule,
    ],
  })
  class AppModule {}
  // end
  return AppModule;
}

async function program(): Promise<void> {
  // example: quick-start-main
  const app = await NestFactory.create(AppModule);
  app.enableShutdownHooks();
  await app.listen(process.env.PORT ?? 3000, '127.0.0.1');
  // end
}

let folder: string;
let url: string;
let app: INestApplication;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'leader-quick-start-'));
  const port = await freePort();
  url = `http://127.0.0.1:${port}`;
  Object.assign(process.env, { PORT: String(port), LEADER_MEMBERS: `a=${url}`, LEADER_DATA_DIR: folder });
  app = await runProgram(program);
  await firstValueFrom(app.get<Election>(electionToken()).state$.pipe(filter(({ inOffice }) => inOffice)));
});

afterAll(async () => {
  await app.close();
  await rm(folder, { recursive: true });
});

it("the quick start application lists a feature module's job on the status page", async () => {
  const response = await fetch(`${url}/jobs/list`);

  expect(await response.json()).toMatchObject([{ name: 'report', schedule: '*/5 * * * * *', isOnLeader: true }]);
});

it("the quick start application injects the Election into a feature module's controller", async () => {
  const response = await fetch(`${url}/reports/author`);

  expect(await response.json()).toEqual({ leader: 'a' });
});

(hasPostgres ? it : it.skip)(
  'the quick start application lists its scheduled job at /jobs/list when its log is stored in PostgreSQL [needs a POSIX shell]',
  async () => {
    const server = await startPostgres();
    Object.assign(process.env, { DATABASE_URL: server.url, LEADER_MEMBERS: '' });
    const onPostgres = await NestFactory.create(rootModuleOnPostgres(), { logger: false });
    try {
      await onPostgres.listen(0, '127.0.0.1');
      await firstValueFrom(onPostgres.get<Election>(electionToken()).state$.pipe(filter(({ inOffice }) => inOffice)));

      const response = await fetch(`${await onPostgres.getUrl()}/jobs/list`);

      expect(await response.json()).toMatchObject([{ name: 'report', isOnLeader: true }]);
    } finally {
      await onPostgres.close();
      await server.dispose();
    }
  },
);
