import { describe, expect, it } from '@jest/globals';
import { Controller, Module, Post, VersioningType } from '@nestjs/common';
import { DiscoveryService, MetadataScanner, ModulesContainer, NestFactory } from '@nestjs/core';
import { afterTest } from '../../test/after-test.js';
import { ForwardToLeader, LeaderGroups, LeaderModule } from '../index.js';
import { LeaderTestingModule } from '../testing/leader-testing.module.js';

@Module({})
class OwnLeaderModule extends LeaderModule {
  constructor(groups: LeaderGroups, discovery: DiscoveryService, scanner: MetadataScanner, modules: ModulesContainer) {
    super(groups, discovery, scanner, modules);
  }
}

@Controller({ path: 'counts', version: '1' })
class Counts {
  @Post()
  @ForwardToLeader()
  add(): string {
    return 'added';
  }
}

describe('a subclass of LeaderModule with the constructor of 0.3.0', () => {
  it('serves a forwarded route', async () => {
    const imports = [{ ...LeaderTestingModule.forGroups(), module: OwnLeaderModule }];
    const root = { module: class AppModule {}, imports, controllers: [Counts] };
    const app = await NestFactory.create(root, { logger: false, abortOnError: false, forceCloseConnections: true });
    afterTest(() => app.close());
    await app.enableVersioning({ type: VersioningType.URI }).listen(0, '127.0.0.1');

    const response = await fetch(`${await app.getUrl()}/v1/counts`, { method: 'POST' });

    expect(await response.text()).toBe('added');
  });
});
