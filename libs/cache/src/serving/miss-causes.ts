import { hashOf, type CacheKey } from '../core/cache-key.js';
import { LruSlots } from '../core/slots/lru-slots.js';

/** A route's misses are evaluated in samples of this size. */
export const missesPerSample = 100;
/** The most resources (keys without their headers) whose loads are remembered, and the most loads for each. */
const resourcesMax = 4096;
const loadsPerResourceMax = 3;
/** The most headers of one request that are compared. */
const headersMax = 32;

/** What has caused most of a route's misses. `headers` is empty unless the cause is `headers`. */
export interface MissCause {
  readonly kind: 'cookie' | 'headers' | 'other';
  readonly headers: readonly string[];
}

/** A request that had to load its entry. */
export interface MissedRequest {
  readonly key: CacheKey;
  /** The key without its request headers. */
  readonly resource: CacheKey;
  readonly headers: readonly (readonly [name: string, value: string])[];
}

interface PastLoad {
  readonly key: CacheKey;
  /** The hash of each header's value, by name. The values themselves may be long or secret. */
  readonly hashes: ReadonlyMap<string, number>;
}

class Sample {
  misses = 0;
  forCookie = 0;
  forHeaders = 0;
  readonly byHeader = new Map<string, number>();
}

/**
 * Finds out whether cookies or request headers keep a route from having hits. It sees only requests that are not hits.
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
    const { key, resource, headers } = request;
    const past = this.loads.peek(resource) ?? [];
    // A load for a fresh entry only verifies it.
    if (past.length > 0 && isFresh(key)) return undefined;
    const hashes = new Map(headers.slice(0, headersMax).map(([name, value]) => [name.slice(0, 64), hashOf(value)]));
    const stored = past.filter((load) => isFresh(load.key));
    this.loads.set(resource, [{ key, hashes }, ...stored].slice(0, loadsPerResourceMax));
    const [fewest = []] = stored.map((load) => differences(hashes, load.hashes)).sort((a, b) => a.length - b.length);
    const sample = this.sampleOf(route);
    if (fewest.length > 0) sample.forHeaders += 1;
    for (const name of fewest) sample.byHeader.set(name, (sample.byHeader.get(name) ?? 0) + 1);
    return this.count(route);
  }

  private sampleOf(route: object): Sample {
    let sample = this.samples.get(route);
    if (sample === undefined) this.samples.set(route, (sample = new Sample()));
    return sample;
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

function causeIn({ misses, forCookie, forHeaders, byHeader }: Sample): MissCause {
  if (forCookie > misses / 2) return { kind: 'cookie', headers: [] };
  if (forHeaders <= misses / 2) return { kind: 'other', headers: [] };
  const most = Math.max(...byHeader.values());
  const headers = [...byHeader].filter(([, count]) => count === most || count > misses / 2).map(([name]) => name);
  return { kind: 'headers', headers: headers.sort().slice(0, headersMax) };
}

function differences(one: PastLoad['hashes'], other: PastLoad['hashes']): string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter((name) => one.get(name) !== other.get(name));
}
