import type { DiscoveryService } from '@nestjs/core';
import type { CronJob } from 'cron';
import { hasMethods } from '../../nest/hosting/foreign-providers.js';

/** The methods that this package uses from the `SchedulerRegistry` of `@nestjs/schedule`. */
export interface SchedulerRegistry {
  doesExist(type: 'cron' | 'interval', name: string): boolean;
  addCronJob(name: string, job: CronJob): void;
  getCronJob(name: string): CronJob;
  addInterval(name: string, interval: unknown): void;
  getInterval(name: string): unknown;
}

const needed = ['doesExist', 'addCronJob', 'getCronJob', 'addInterval', 'getInterval'];

/**
 * Returns the application's `SchedulerRegistry`, or undefined if it does not import `ScheduleModule`. The registry is
 * recognized by its methods, so that `@nestjs/schedule` remains an optional dependency.
 */
export function findSchedulerRegistry(discovery: DiscoveryService): SchedulerRegistry | undefined {
  const found = discovery.getProviders().find(({ instance }) => hasMethods(instance, needed));
  return found?.instance as SchedulerRegistry | undefined;
}
