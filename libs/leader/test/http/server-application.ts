import type { DynamicModule, INestApplication, Type } from '@nestjs/common';
import { type AbstractHttpAdapter, NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import type { GroupSettings } from '../../src/group/options/group-settings.js';
import { LeaderJob } from '../../src/jobs/nest/leader-job.decorator.js';
import { LeaderJobs } from '../../src/jobs/nest/leader-jobs.js';
import type { HostedGroup } from '../../src/nest/hosting/hosted-group.js';
import { LeaderGroups } from '../../src/nest/hosting/leader-groups.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import { freePort } from '../../src/testing/free-port.js';
import { afterTest } from '../after-test.js';

export class Reminders {
  @LeaderJob('remind')
  remind(): void {}
}

export interface ApplicationParts {
  readonly providers?: Type[];
  readonly controllers?: Type[];
  readonly imports?: DynamicModule[];
  readonly adapter?: AbstractHttpAdapter;
}

export interface ServerApplication {
  readonly app: INestApplication;
  readonly url: string;
  /** The first group. */
  readonly group: HostedGroup;
  readonly jobs: LeaderJobs;
  readonly warnings: readonly string[];
  listen(): Promise<ServerApplication>;
}

/** Creates an application with these groups, and closes it when the test ends. Its own URL is on loopback. */
export async function createApplication(
  groups: readonly GroupSettings[],
  { adapter = new ExpressAdapter(), imports = [], ...parts }: ApplicationParts = {},
): Promise<ServerApplication> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const warnings: string[] = [];
  const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => void warnings.push(line) };
  const members = [{ id: `on-${port}`, url }];
  const leader = LeaderModule.forRoot({
    isGlobal: true,
    metrics: false,
    logger,
    groups: groups.map((group) => ({ members, ...group })),
  });
  const module = { module: class AppModule {}, imports: [leader, ...imports], ...parts };
  const app = await NestFactory.create(module, adapter, { logger: false, forceCloseConnections: true });
  afterTest(() => app.close());
  const application: ServerApplication = {
    app,
    url,
    group: app.get(LeaderGroups).find() as HostedGroup,
    jobs: app.get(LeaderJobs),
    warnings,
    listen: () => app.listen(port, '127.0.0.1').then(() => application),
  };
  return application;
}

export async function startApplication(group: GroupSettings, parts?: ApplicationParts): Promise<ServerApplication> {
  return (await createApplication([group], parts)).listen();
}
