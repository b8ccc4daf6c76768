import { expect, it } from '@jest/globals';
import { until } from '@toystore/harness';
import { freePort } from './testing/free-port.js';
// example: smallest
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LeaderCron, LeaderModule } from './index.js';

@Injectable()
class Reports {
  @LeaderCron('0 3 * * *')
  async nightly() {
    console.log('written by the leader only');
  }
}

@Module({ imports: [LeaderModule.forRoot()], providers: [Reports] })
class AppModule {}

// end
import { runProgram } from '../test/hosting/example-program.js';
import { temporaryFolder } from '../test/after-test.js';
import { type Election, electionToken } from './index.js';

async function program(): Promise<void> {
  // example: smallest
  const app = await NestFactory.create(AppModule);
  app.enableShutdownHooks();
  await app.listen(process.env.PORT ?? 3000, '127.0.0.1');
  // end
}

it("the README's example program becomes the leader when the environment sets only the member list", async () => {
  const folder = await temporaryFolder('leader-readme-');
  const port = await freePort();
  Object.assign(process.env, {
    PORT: String(port),
    LEADER_MEMBERS: `a=http://127.0.0.1:${port}`,
    LEADER_DATA_DIR: folder,
  });

  const app = await runProgram(program);
  const election = app.get<Election>(electionToken());
  await until('leadership', () => election.state().serving);

  expect(election.state()).toMatchObject({ group: 'main', id: 'a', serving: true });
  await app.close();
});
