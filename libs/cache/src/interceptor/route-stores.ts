import { AsyncLocalStorage } from 'node:async_hooks';

import type { CacheKey } from '../core/cache-key.js';
import { digestOf } from './argument-digest.js';
import type { Storage } from './fetch-watch.js';
import { isCovered } from './own-entries.js';
import { dataOfStore, isSkipped, type PlainData } from './plain-data.js';

/** A route exceeds this only if it keeps creating storages. It then forgets them all, with its entries. */
export const storagesMax = 256;

/** The key of a call without its async stores, and the names that `ignoreLocals` leaves out of them. */
export interface CallKey {
  readonly key: CacheKey;
  readonly ignored: readonly string[];
}

/** The async storages that a route's method has ever fetched. Their data is part of every later key of the route. */
export class RouteStores {
  /** Changes whenever a key that was computed earlier may have become incomplete. */
  version = 0;
  /** Part of each key, so that the entries from before a store was found are never served. */
  private generation = 0;
  private readonly names = new Map<Storage, string>();
  /** The load that finds a store already has a key, which from then on stands for that load's data. */
  private alias: { readonly key: string; readonly storedAs: CacheKey } | undefined;

  /** @param nameOf - Returns a storage's name in `ignoreLocals`, or undefined if its store is never an input. */
  constructor(private readonly nameOf: (storage: Storage) => string | undefined) {}

  /** Completes a key with the stores of the current async context. */
  keyOf({ key, ignored }: CallKey): CacheKey {
    if (this.generation === 0 && !this.hasData()) return key;
    let text = '';
    for (const [position, data] of this.read(ignored).entries())
      for (const [name, value] of data) text += `${position} ${name.length} ${value.length} ${name}${value}`;
    if (text === '' && this.generation === 0) return key;
    const complete: CacheKey = `${key} ${this.generation} ${digestOf(text)}`;
    return complete === this.alias?.key ? this.alias.storedAs : complete;
  }

  /** Returns the data that separates entries, for each storage. */
  read(ignored: readonly string[]): readonly PlainData[] {
    const all = [...this.names].map(([storage, name]) => dataOfStore(name, storeOf(storage)));
    if (ignored.length === 0) return all;
    // Storages without a name cannot be told apart, and ignoring a request's ID must not also ignore its tenant.
    const unique = ignored.filter(
      (name) => all.filter((data) => data.keys().some((each) => isCovered(each, [name]))).length < 2,
    );
    return all.map((data) => new Map([...data].filter(([name]) => !isCovered(name, unique))));
  }

  /** Adds a storage that the load for `storedAs` has fetched, and returns its name. Call it in that load's context. */
  learn(storage: Storage, call: CallKey, storedAs: CacheKey): string | undefined {
    const name = this.names.get(storage) ?? this.nameOf(storage);
    if (name === undefined || this.names.has(storage)) return name;
    const isFull = this.names.size === storagesMax;
    const wasCurrent = !isFull && this.keyOf(call) === storedAs;
    if (isFull) this.names.clear();
    this.names.set(storage, name);
    this.version += 1;
    // A storage without data adds nothing to a key, but another request may have data in it.
    if (!isFull && isSkipped(storeOf(storage))) return name;
    this.generation += 1;
    this.alias = wasCurrent ? { key: this.keyOf(call), storedAs } : undefined;
    return name;
  }

  private hasData(): boolean {
    for (const storage of this.names.keys()) if (!isSkipped(storeOf(storage))) return true;
    return false;
  }
}

/** Calls no method of a subclass, and no trap of a proxy. */
export function storeOf(storage: Storage): unknown {
  return AsyncLocalStorage.prototype.getStore.call(storage);
}
