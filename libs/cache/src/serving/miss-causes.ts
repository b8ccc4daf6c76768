import { hashOf, type CacheKey } from '../core/cache-key.js';
import { LruSlots } from '../core/slots/lru-slots.js';

/** A route's misses are evaluated in samples of this size. */
export const missesPerSample = 100;
/** The most resources (keys without their headers) whose loads are remembered, and the most loads for each. */
const resourcesMax = 4096;
const loadsPerResourceMax = 3;
/** The most headers and inputs of one request that are compared. */
const headersMax = 32;
const inputsMax = 128;
/** Starts the name of an input. No header's name contains it. */
const inputMark = ' ';

/** What has caused most of a route's misses. */
export interface MissCause {
  readonly isCookie: boolean;
  readonly headers: readonly string[];
  readonly inputs: readonly string[];
}

/** A request that had to load its entry. */
export interface MissedRequest {
  readonly key: CacheKey;
  /** The key without its request headers and inputs. */
  readonly resource: CacheKey;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** The data of the arguments, the user and the async stores. */
  readonly inputs: MissedRequest['headers'];
  /** The route's hits so far. */
  readonly hitCount: number;
}

interface PastLoad {
  readonly key: CacheKey;
  /** The hash of each value, by name. The values themselves may be long or secret. */
  readonly hashes: ReadonlyMap<string, number>;
}

class Sample {
  misses = 0;
  forCookie = 0;
  forValues = 0;
  hits = 0;
  hitsAtStart: number | undefined;
  readonly byName = new Map<string, number>();
  /** The hashes that each name of `byName` has had. */
  readonly values = new Map<string, Set<number | undefined>>();
}

/**
 * Finds out whether cookies, headers or inputs keep a route from having hits. It sees only requests that are not hits.
 * The methods that record one return the cause if that request completes a sample.
 */
export class MissCauses {
  private readonly loads = new LruSlots<CacheKey, readonly PastLoad[]>(resourcesMax);
  private readonly samples = new WeakMap<object, Sample>();
  private readonly causes = new WeakMap<object, MissCause>();

  /** Returns the cause in the route's last complete sample. */
  of(route: object): MissCause | undefined {
    return this.causes.get(route);
  }

  bypassedForCookie(route: object): MissCause | undefined {
    this.sampleOf(route).forCookie += 1;
    return this.count(route);
  }

  /** @param isFresh - Whether a request for that key would be a hit. */
  missed(route: object, request: MissedRequest, isFresh: (key: CacheKey) => boolean): MissCause | undefined {
    const { key, resource, headers, inputs, hitCount } = request;
    const past = this.loads.peek(resource) ?? [];
    // A load for a fresh entry only verifies it.
    if (past.length > 0 && isFresh(key)) return undefined;
    const hashes = new Map(headers.slice(0, headersMax).map(([name, value]) => [name.slice(0, 64), hashOf(value)]));
    for (const [name, value] of inputs.slice(0, inputsMax)) hashes.set(inputMark + name.slice(0, 100), hashOf(value));
    const stored = past.filter((load) => isFresh(load.key));
    this.loads.set(resource, [{ key, hashes }, ...stored].slice(0, loadsPerResourceMax));
    const [fewest = []] = stored.map((load) => differences(hashes, load.hashes)).sort((a, b) => a.length - b.length);
    const sample = this.sampleOf(route);
    if (fewest.length > 0) sample.forValues += 1;
    // Ignoring a header would not have saved a miss whose inputs differ too.
    for (const name of fewest.some(isInput) ? fewest.filter(isInput) : fewest) {
      sample.byName.set(name, (sample.byName.get(name) ?? 0) + 1);
      sample.values.getOrInsert(name, new Set()).add(hashes.get(name));
    }
    sample.hits = hitCount - (sample.hitsAtStart ??= hitCount);
    return this.count(route);
  }

  private sampleOf(route: object): Sample {
    return this.samples.getOrInsertComputed(route, () => new Sample());
  }

  private count(route: object): MissCause | undefined {
    const sample = this.sampleOf(route);
    sample.misses += 1;
    if (sample.misses < missesPerSample) return undefined;
    const cause = causeIn(sample);
    this.samples.delete(route);
    this.causes.set(route, cause);
    return cause;
  }
}

function causeIn({ misses, hits, forCookie, forValues, byName, values }: Sample): MissCause {
  if (forValues <= misses / 2) return { isCookie: forCookie > misses / 2, headers: [], inputs: [] };
  const most = Math.max(...byName.values());
  const names = [...byName].filter(([, count]) => count === most || count > misses / 2).map(([name]) => name);
  const headers = names.sort().filter((name) => !isInput(name));
  // Inputs are meant to separate entries, so they are a problem only if they almost never repeat. A tenant does.
  const isUnique = (name: string): boolean => isInput(name) && (values.get(name)?.size ?? 0) >= 0.9 * forValues;
  const inputs = hits < misses / 10 ? names.filter(isUnique).map((name) => name.slice(inputMark.length)) : [];
  return { isCookie: false, headers: headers.slice(0, headersMax), inputs };
}

function isInput(name: string): boolean {
  return name.startsWith(inputMark);
}

function differences(one: PastLoad['hashes'], other: PastLoad['hashes']): string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter((name) => one.get(name) !== other.get(name));
}
