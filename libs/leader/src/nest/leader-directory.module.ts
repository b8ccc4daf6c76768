import {
  type DynamicModule,
  Injectable,
  type InjectionToken,
  Module,
  type OnApplicationBootstrap,
  type OnApplicationShutdown,
  type OptionalFactoryDependency,
} from '@nestjs/common';
import { leaderDirectoryToken } from './tokens.js';
import type { LeaderDirectoryOptions } from '../directory/directory-options.js';
import { LeaderDirectory } from '../directory/leader-directory.js';

/** The options of `LeaderDirectoryModule.forRootAsync`. */
export interface LeaderDirectoryAsyncOptions {
  readonly inject?: (InjectionToken | OptionalFactoryDependency)[];
  readonly useFactory: (...args: never[]) => LeaderDirectoryOptions | Promise<LeaderDirectoryOptions>;
  /** The group name with which `@InjectLeaderDirectory(group)` injects this directory. */
  readonly group?: string;
  readonly imports?: DynamicModule['imports'];
  readonly isGlobal?: boolean;
}

@Injectable()
class DirectoryLifetime implements OnApplicationBootstrap, OnApplicationShutdown {
  constructor(private readonly directory: LeaderDirectory) {}

  onApplicationBootstrap(): void {
    this.directory.start();
  }

  onApplicationShutdown(): Promise<void> {
    return this.directory.close();
  }
}

/**
 * Provides one `LeaderDirectory`, with which a service outside a group finds and calls the group's leader. Inject it by
 * its class or with `@InjectLeaderDirectory(group)`.
 *
 * The module starts the directory when the application has started, and closes it when the application shuts down.
 */
@Module({})
export class LeaderDirectoryModule {
  /** Registers a directory with the given options. Set `isGlobal` to make it injectable in every module. */
  static forRoot(options: LeaderDirectoryOptions & { readonly isGlobal?: boolean }): DynamicModule {
    return LeaderDirectoryModule.forRootAsync({
      useFactory: () => options,
      group: options.group,
      isGlobal: options.isGlobal ?? false,
    });
  }

  /** Registers a directory whose options are returned by a factory. */
  static forRootAsync(options: LeaderDirectoryAsyncOptions): DynamicModule {
    const tokens = [...new Set([leaderDirectoryToken(options.group), leaderDirectoryToken()])];
    return {
      module: LeaderDirectoryModule,
      global: options.isGlobal ?? false,
      imports: options.imports ?? [],
      providers: [
        {
          provide: LeaderDirectory,
          useFactory: async (...args: never[]) => new LeaderDirectory(await options.useFactory(...args)),
          inject: options.inject ?? [],
        },
        DirectoryLifetime,
        ...tokens.map((provide) => ({ provide, useExisting: LeaderDirectory })),
      ],
      exports: [LeaderDirectory, ...tokens],
    };
  }
}
