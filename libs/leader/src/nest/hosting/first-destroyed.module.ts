import { Module, type OnModuleDestroy } from '@nestjs/common';
import { ModuleRef, ModulesContainer } from '@nestjs/core';
import { LeaderGroups } from './leader-groups.js';
import { missingNestInternals } from './nest-internals.js';

/**
 * Ends leadership before any provider of the application is destroyed, so that jobs and `@OnDeposed` methods can use
 * every provider until they have finished.
 *
 * A shutdown begins with `onModuleDestroy`, and Nest has no earlier hook. It destroys one module at a time, in the order
 * of their distance from the root module, so this module claims a distance below that of the root. Delaying only the
 * providers with jobs would not be enough: Nest 11 destroys the providers of one module concurrently, and a job may use
 * a provider of a module that is destroyed before its own.
 */
@Module({})
export class FirstDestroyedModule implements OnModuleDestroy {
  constructor(
    modules: ModulesContainer,
    private readonly providers: ModuleRef,
  ) {
    const own = [...modules.values()].find(({ metatype }) => metatype === FirstDestroyedModule);
    if (typeof own?.distance !== 'number') throw missingNestInternals(['the order of its modules']);
    own.distance = -1;
  }

  async onModuleDestroy(): Promise<void> {
    const groups = this.providers.get(LeaderGroups, { strict: false });
    if (groups.hasLeaderWork) await groups.beforeApplicationShutdown();
  }
}
