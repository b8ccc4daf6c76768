import { AsyncLocalStorage } from 'node:async_hooks';

import { nameOf, type CacheKey } from '../core/cache-key.js';
import { baseTargetOf } from '../core/key-spelling.js';
import { compareVersions, newerOf, type Version } from '../core/version.js';

/** Collects the invalidation tags (`groups`), keys and data versions that a value depends on while it is loaded. */
export class LoadScope {
  readonly groups: string[] = [];
  readonly sources = new Map<CacheKey, number>();
  /** The shortest `ttlMs` of the load's `wrap` calls. It also covers those that produce no entry. */
  inheritedTtlMs: number | undefined;
  /** The earliest time at which an entry that the load has read expires. */
  expiresAt = Infinity;
  private oldest: Version | undefined;

  /**
   * @param cache - The cache that the value is loaded for. Versions of different caches are not comparable.
   * @param minimum - The oldest version that is acceptable for the loaded value.
   */
  constructor(
    readonly cache: object,
    private readonly minimum: Version | undefined,
    private readonly key: CacheKey,
  ) {}

  isFor(cache: object, key: CacheKey): boolean {
    return cache === this.cache && baseTargetOf(this.key) === baseTargetOf(key);
  }

  /** Adds invalidation tags (`groups`) to the value being loaded. It also inherits those of entries that it reads. */
  add(groups: readonly CacheKey[]): void {
    for (const group of groups) this.groups.push(nameOf(group));
  }

  inheritTtl(ttlMs: number | undefined): void {
    if ((ttlMs ?? Infinity) < (this.inheritedTtlMs ?? Infinity)) this.inheritedTtlMs = ttlMs;
  }

  /** Records that the value being loaded depends on a cached entry, with that entry's version and invalidation tags. */
  read(cache: object, { groups, version }: { readonly groups: readonly CacheKey[]; readonly version: Version }): void {
    this.add(groups);
    if (cache === this.cache) this.oldest = this.versionOf(version);
  }

  /**
   * Returns the version of the loaded value: `reported`, or that of the oldest cached entry that the load read if that
   * is older. The data owner invalidates each key separately, so the write that outdated this value may also have
   * outdated such an entry, whose invalidation has not arrived yet.
   */
  versionOf(reported: Version): Version {
    return this.oldest !== undefined && compareVersions(this.oldest, reported) < 0 ? this.oldest : reported;
  }

  /**
   * Returns the minimum version that a cached entry needs if this load builds its value from that entry. The value
   * inherits an older entry's version, and would then be too old to be stored.
   */
  minimumFor(cache: object, requested: Version | undefined): Version | undefined {
    if (cache !== this.cache || this.minimum === undefined) return requested;
    return requested === undefined ? this.minimum : newerOf(requested, this.minimum);
  }
}

export interface WriteScope {
  /** The cache on which `mutate` was called. */
  readonly runtime: object;
  /** The keys to invalidate when the write ends. */
  readonly keys: Set<CacheKey>;
  /** Present if the scope is a whole HTTP request. */
  readonly response?: object;
}

/**
 * One level of nested cache calls, such as loads and writes, in the async context. A timer that outlives the call that
 * created it still sees the call's frame, but with `isOver` set. It is a class, because a store that is a plain
 * object would count as an input of a route.
 */
class Frame {
  isOver = false;

  constructor(
    readonly scope: object,
    readonly outer: Frame | undefined,
  ) {}
}

const frames = new AsyncLocalStorage<Frame | undefined>();

/** Runs `work` with `scope` as the innermost scope of the async context, until `work` calls `end`. */
export function enter<T>(scope: object, work: (end: () => void) => T): T {
  const frame = new Frame(
    scope,
    find(() => true),
  );
  return frames.run(frame, work, () => void (frame.isOver = true));
}

/** Works like `enter` for the rest of the current call and the async work that it starts. Returns `end`. */
export function enterHere(scope: object): () => void {
  const [frame, end] = enter(scope, (leave) => [frames.getStore(), leave] as const);
  frames.enterWith(frame);
  return end;
}

export function outsideScopes<T>(work: () => T): T {
  return frames.run(undefined, work);
}

/** Runs a load or a write with `scope` as the innermost scope, until it has settled. */
export function runIn<T>(scope: LoadScope | WriteScope, work: () => T | Promise<T>): Promise<T> {
  return enter(scope, async (end) => {
    try {
      return await work();
    } finally {
      end();
    }
  });
}

/** Returns the innermost running cache operation (a load, a write, ...) in this async context that passes `test`. */
export function currentScope<S extends object>(test: (scope: object) => scope is S): S | undefined {
  return find(test)?.scope as S | undefined;
}

export function currentLoad(): LoadScope | undefined {
  return currentScope((scope) => scope instanceof LoadScope);
}

/** Returns the innermost load for this cache, even if a load for another cache runs inside it. */
export function currentLoadFor(cache: object): LoadScope | undefined {
  return currentScope((scope): scope is LoadScope => scope instanceof LoadScope && scope.cache === cache);
}

/** Returns the innermost `mutate` call or request that invalidates its keys again when it ends. */
export function enclosingWrite(runtime: object): WriteScope | undefined {
  return currentScope((scope): scope is WriteScope => (scope as Partial<WriteScope>).runtime === runtime);
}

/** Whether the calling code may see uncommitted data. A request may from its first invalidation. */
export function isInWrite(runtime: object): boolean {
  const isOpen = (scope: Partial<WriteScope>): boolean =>
    scope.runtime === runtime && (scope.response === undefined || scope.keys?.size !== 0);
  return find(isOpen) !== undefined;
}

function find(test: (scope: object) => boolean): Frame | undefined {
  let frame = frames.getStore();
  while (frame !== undefined && (frame.isOver || !test(frame.scope))) frame = frame.outer;
  return frame;
}
