import { expect, it } from '@jest/globals';
import { Controller, Injectable, Logger, Module, type Type } from '@nestjs/common';
import { ConfigModule } from '@nestjs/config';
import { NestFactory } from '@nestjs/core';
import { hasPostgres, startPostgres, until } from '@toystore/harness';
import { postgres } from './engines/postgres/index.js';
import { LeaderCron, LeaderJobs, LeaderModule } from './index.js';
import { afterTest } from '../test/after-test.js';

// example: quick-start-service
@Injectable()
class ReportsService {
  @LeaderCron('*/5 * * * * *', { name: 'report' })
  writeReport() {
    Logger.log(`Report written by process ${process.pid}`);
  }
}
// end

@Controller()
class AppController {}

class AppService {}

function rootModule(): Type {
  @Module({
    imports: [
      // example: quick-start-modules
      ConfigModule.forRoot(),
      LeaderModule.forRoot({ isGlobal: true, engine: postgres(process.env.DATABASE_URL) }),
      // end
    ],
    controllers: [AppController],
    providers: [AppService, ReportsService],
  })
  class AppModule {}
  return AppModule;
}

(hasPostgres ? it : it.skip)(
  'the quick start application leads its job with only a database URL [needs a POSIX shell]',
  async () => {
    const server = await startPostgres();
    afterTest(() => server.dispose());
    process.env.DATABASE_URL = server.url;
    const app = await NestFactory.create(rootModule(), { logger: false });
    afterTest(() => app.close());

    await app.listen(0, '127.0.0.1');

    const job = await until('the job', async () =>
      (await app.get(LeaderJobs).list()).find(({ isOnLeader }) => isOnLeader),
    );
    expect(job).toMatchObject({ name: 'report', schedule: '*/5 * * * * *' });
  },
);
