import { type DynamicModule, Module } from '@nestjs/common';
import { DurableFences } from './durable-fences.js';
import { FenceMemory } from './fence-memory.js';
import { fenceStoreToken } from './fence-store-token.js';

/** The options of `FencesModule.forRoot`. */
export interface FencesModuleOptions {
  /**
   * The directory of `fences.json`, which is created if it is missing. Only one process may use it at a time. With
   * `'memory'`, the terms are not stored and are lost at every restart.
   *
   * If `fences.json` is corrupted, the service does not start, and the error explains when it is safe to delete the
   * file.
   */
  readonly dataDir: string;
  /**
   * The maximum amount by which a token's term may exceed the highest term seen, which is initially 0. A higher term is
   * rejected and not stored. This protects against mistakes, not against malicious callers. An integer of at least 1.
   * Default: 1000000.
   */
  readonly termJumpMax?: number;
}

/**
 * Configures where `@RequireFence` stores the highest terms that it has seen.
 *
 * Import it once in a service that leaders call and that hosts no group itself. A service that hosts a group does not
 * need it, because `LeaderModule` stores the terms in the data directory of its first group, or on the server that
 * stores that group's log.
 */
@Module({})
export class FencesModule {
  /** Registers the module globally. The highest terms are stored in `dataDir`, or in memory if that is `'memory'`. */
  static forRoot({ dataDir, ...limits }: FencesModuleOptions): DynamicModule {
    const useFactory = (): Promise<DurableFences> | FenceMemory =>
      dataDir === 'memory' ? new FenceMemory(limits) : DurableFences.open(dataDir, limits);
    return { module: FencesModule, global: true, providers: [{ provide: fenceStoreToken, useFactory }] };
  }
}
