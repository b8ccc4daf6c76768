import type { DynamicModule, InjectionToken, LoggerService, OptionalFactoryDependency } from '@nestjs/common';
import type { GroupSettings } from '../group/options/group-settings.js';
import type { JobSettings } from '../jobs/nest/job-settings.js';
import type { MetricsRegistry } from './monitoring/metrics-registry.js';

/**
 * The options of `LeaderModule`: a list of groups, and the options that apply to the whole process. An application with
 * one group can instead pass that group's options at the top level.
 */
export interface LeaderModuleOptions extends ProcessOptions {
  /** The groups of which this process is a member. There must be at least one, and their names must be unique. */
  readonly groups: readonly GroupSettings[];
}

/** The short form for a single group, in which the group's options and the process options share one object. */
export interface SoleGroupOptions extends ProcessOptions, Omit<GroupSettings, 'name'> {
  readonly groups?: undefined;
  /** The group's name. Default: `main`. */
  readonly name?: string;
}

/** The options that apply to all groups of this process. */
export interface ProcessOptions {
  /**
   * The registry in which metrics are registered, or `false` to disable them. Default: prom-client's default registry.
   * With `@prometheus-io/client`, pass its `register`.
   *
   * The metrics are listed in `docs/leader/deploy.md`.
   */
  readonly metrics?: MetricsRegistry | false;
  /** The logger that the package writes to. Default: the NestJS logger. */
  readonly logger?: LoggerService;
  /**
   * Called when a replica can no longer uphold its guarantees, for example after a failed fsync or a violated
   * invariant. By default, the error is logged and the process exits with code 1.
   */
  readonly onFatal?: (error: Error) => void;
  /**
   * The earliest point at which a leader starts serving and runs its `@OnElected` methods. With `listening`, it waits
   * until the HTTP server is listening. With `bootstrap`, it waits only until this module has started, which suits
   * applications that never call `listen`. Default: `listening`.
   */
  readonly serveFrom?: 'listening' | 'bootstrap';
  /** Alias of `serveFrom`. */
  readonly takeOffice?: 'listening' | 'bootstrap';
  /**
   * The address on which an application without an HTTP server listens for the other members. Set it if the other
   * members reach this process through a proxy. Default: the host and port of this member's `url`.
   *
   * On PostgreSQL and etcd, jobs need no listener, so an application with recorded jobs opens one only if this option
   * is set. An application that uses the cache's `acrossInstances()` listens even without it.
   */
  readonly listen?: { readonly host?: string; readonly port?: number };
  /**
   * Defaults, limits and overrides for the jobs of all groups.
   *
   * @example
   * ```ts
   * LeaderModule.forRootAsync({
   *   imports: [ConfigModule],
   *   inject: [ConfigService],
   *   useFactory: (config: ConfigService) => ({
   *     jobs: { graceMs: 20_000, overrides: { nightly: { cron: config.get('NIGHTLY_CRON') } } },
   *   }),
   * });
   * ```
   */
  readonly jobs?: JobSettings;
}

/** The default name of a group. */
export const soleGroupName = 'main';

/** Converts single-group options to the form with a `groups` list. Options in that form stay as they are. */
export function withGroups(options: LeaderModuleOptions | SoleGroupOptions, name = soleGroupName): LeaderModuleOptions {
  if (options.groups !== undefined) return options;
  const { metrics, logger, onFatal, serveFrom, takeOffice, listen, jobs, groups: _, ...group } = options;
  return {
    ...(metrics !== undefined && { metrics }),
    ...(logger && { logger }),
    ...(onFatal && { onFatal }),
    ...(serveFrom && { serveFrom }),
    ...(takeOffice && { takeOffice }),
    ...(listen && { listen }),
    ...(jobs && { jobs }),
    groups: [{ name, ...group }],
  };
}

/** The options of `LeaderModule.forRootAsync`, which obtains the module's options from a factory. */
export interface LeaderModuleAsyncOptions {
  /**
   * The names of the groups that the factory returns. NestJS must know the injection tokens before the factory runs.
   * You can omit this option if there is one group and it is injected without a name.
   */
  readonly names?: readonly string[];
  /** Whether the module's providers can be injected in every module. Default: false. */
  readonly isGlobal?: boolean;
  /** The modules that export the providers listed in `inject`. */
  readonly imports?: DynamicModule['imports'];
  /** The providers to pass to `useFactory` as arguments. */
  readonly inject?: (InjectionToken | OptionalFactoryDependency)[];
  /** Returns the module's options, either with a `groups` list or in the short form for a single group. */
  readonly useFactory: (
    ...args: never[]
  ) => LeaderModuleOptions | SoleGroupOptions | Promise<LeaderModuleOptions | SoleGroupOptions>;
}
