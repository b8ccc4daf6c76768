import type { ModuleRef } from '@nestjs/core';

import { invariant } from '../core/invariant.js';
import { databaseMode } from '../modes/database-mode.js';
import { instancesMode } from '../modes/instances-mode.js';
import { localMode } from '../modes/local-mode.js';
import { leaseToItself } from '../modes/own-data.js';
import { ownerMode } from '../modes/owner-mode.js';
import type { CacheConfig } from '../serving/cache-options.js';
import type { ChosenMode } from '../serving/cache-runtime.js';
import type { CacheStore } from '../serving/cache-store.js';

/** Builds the mode that the options select. `parseCacheOptions` has checked that they select only one. */
export function chooseMode(store: CacheStore<CacheConfig>, application?: ModuleRef): ChosenMode {
  const { config } = store;
  if (config.subscription !== undefined) return { mode: ownerMode(config.subscription.origin) };
  if (config.instances !== undefined) {
    invariant(application !== undefined, 'only a cache in an application can join other instances');
    const member = config.instances.join(store, application);
    return { mode: instancesMode(member.instance), instances: member.instance, lifecycle: member };
  }
  leaseToItself(store);
  if (config.database === undefined) return { mode: localMode };
  const database = config.database.follow(store);
  return { mode: databaseMode(store, database), database, lifecycle: database };
}
