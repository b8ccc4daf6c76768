import type { DiscoveryService } from '@nestjs/core';
import type { CronJob } from 'cron';
import { dataPropertyOf, hasMethods } from '../../nest/hosting/foreign-providers.js';
import type { JobsOfGroup } from './scheduled-method.js';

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

/** Returns a warning for each option of `ScheduleModule` that turns off the counterparts of some of these jobs. */
export function ignoredSwitchWarnings(discovery: DiscoveryService, { crons, intervals }: JobsOfGroup): string[] {
  const options = discovery.getProviders().filter(({ token }) => token === 'SCHEDULE_MODULE_OPTIONS');
  const switches = [
    { option: 'cronJobs', decorator: '@LeaderCron', count: crons.length },
    { option: 'intervals', decorator: '@LeaderInterval', count: intervals.length },
  ];
  return switches
    .filter(({ option, count }) => count > 0 && options.some(({ instance }) => !dataPropertyOf(instance, option)))
    .map(
      ({ option, decorator }) =>
        `ScheduleModule's option ${option}: false does not apply to ${decorator} jobs, which still run here. To run no jobs in this process, give LeaderModule the option lead: false`,
    );
}
