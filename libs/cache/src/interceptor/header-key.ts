import { hash } from 'node:crypto';

import type { CacheKey } from '../core/cache-key.js';
import { irrelevantHeaders, irrelevantMembers } from './known-headers.js';

/** A request of Node.js, Express or Fastify. `rawHeaders` still has the headers that middleware has read and deleted. */
export interface RequestHeaders {
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly rawHeaders?: readonly string[];
  readonly raw?: { readonly rawHeaders?: readonly string[] };
}

/** One step in a tree of the header names and values that requests have had. A path alternates between the two. */
class Step {
  next: Map<string, Step> | undefined;
  /** The variant of a request whose headers end here. */
  variant: string | undefined;

  constructor(
    readonly text = '',
    readonly previous?: Step,
  ) {}
}

/** The limit of the estimated memory for one route's remembered names and values. Beyond it, they are all discarded. */
const rememberedBytesMax = 512 * 1024;
const stepBytes = 200;
/** The most names that `Vary` can add to a route's key. A response that needs more is not shared. */
const addedNamesMax = 32;

const variantPattern = /\nheaders=[^\n]*/g;

/**
 * Computes the part of a route's cache key that comes from the request headers. Unknown headers are included, so they
 * can lower the hit rate but never cause one client's response to be served to another.
 *
 * It remembers each combination of values, so a request like an earlier one needs no sorting and no digest.
 */
export class HeaderKey {
  /** The headers that the route declares, and those that are in the key only because a response's `Vary` named them. */
  private readonly added = new Set<string>();
  /** The start of each variant. It lists `added`, so an entry from before a name was added is never found again. */
  private prefix = 'headers=';
  /** Maps a name as a request spells it to its lower-case form, or to '' if the header is not in the key. */
  private readonly names = new Map<string, string>();
  private root = new Step();
  private rememberedBytes = 0;
  private readonly ignored: readonly string[];
  private readonly ignoresAll: boolean;

  /**
   * @param ignored - Lower-case names to leave out besides the known ones. A name that ends in `*` is a prefix.
   * @param declared - Lower-case names that the route declares in `Vary`.
   */
  constructor(ignored: readonly string[], declared: readonly string[] = []) {
    this.ignored = [...irrelevantHeaders, ...ignored];
    this.ignoresAll = ignored.includes('*');
    this.add(declared);
  }

  /** Whether `Vary: *` has been added, which means that no request is like another. */
  get variesByAnything(): boolean {
    return this.added.has('*');
  }

  /** Returns the variant for the request's headers, or undefined if the key needs none. */
  variantOf(request: RequestHeaders): string | undefined {
    if (this.ignoresAll && this.added.size === 0) return undefined;
    const last = this.walk(request);
    if (last === this.root && this.added.size === 0) return undefined;
    // Keys appear in logs and statistics, and a header may be a secret such as an API key, so the values are hashed.
    return (last.variant ??= this.prefix + hash('sha256', JSON.stringify(headersUpTo(last)), 'base64url').slice(0, 22));
  }

  /** Returns the request's headers that are in the key, sorted by name. */
  headersOf(request: RequestHeaders): readonly (readonly [name: string, value: string])[] {
    return headersUpTo(this.walk(request));
  }

  /** Puts these lower-case headers into all later keys, even if they are known or declared to be irrelevant. */
  varyBy(names: readonly string[]): void {
    this.add(names.filter((name) => !this.hasWhole(name)));
  }

  /** Whether no header has been added since this key was computed. */
  isCurrent(key: CacheKey): boolean {
    return this.added.size === 0 || key.includes(`\n${this.prefix}`);
  }

  private add(names: readonly string[]): void {
    if (names.length === 0 || this.variesByAnything) return;
    for (const name of this.added.size + names.length > addedNamesMax ? ['*'] : names) this.added.add(name);
    this.prefix = `headers=${[...this.added].sort().join()};`;
    this.forget();
  }

  private hasWhole(name: string): boolean {
    return this.added.has(name) || (name !== '*' && !irrelevantMembers.has(name) && this.keyedName(name) !== '');
  }

  private walk(request: RequestHeaders): Step {
    if (this.rememberedBytes > rememberedBytesMax) this.forget();
    const { headers } = request;
    const rawHeaders = request.rawHeaders ?? request.raw?.rawHeaders ?? [];
    let step = this.root;
    let offset = 0;
    for (const spelling in headers) {
      const value = headers[spelling];
      const name = this.keyedName(spelling);
      if (name !== '') step = this.afterHeader(step, name, value);
      // Both lists have the same order, so this skips the raw headers up to the first one that was changed or deleted.
      if (
        offset < rawHeaders.length &&
        rawHeaders[offset + 1] === value &&
        rawHeaders[offset]?.length === spelling.length
      )
        offset += 2;
    }
    for (; offset < rawHeaders.length; offset += 2) {
      const name = this.keyedName(rawHeaders[offset] as string);
      if (name !== '' && headers[name] === undefined) step = this.afterHeader(step, name, rawHeaders[offset + 1]);
    }
    return step;
  }

  private keyedName(spelling: string): string {
    let name = this.names.get(spelling);
    if (name !== undefined) return name;
    name = spelling.toLowerCase();
    if (!this.added.has(name) && isListed(name, this.ignored)) name = '';
    this.names.set(spelling, name);
    this.rememberedBytes += stepBytes + 2 * spelling.length;
    return name;
  }

  private afterHeader(step: Step, name: string, value: RequestHeaders['headers'][string]): Step {
    if (value === undefined) return step;
    const members = irrelevantMembers.get(name);
    if (members === undefined || this.added.has(name)) return this.after(this.after(step, name), String(value));
    const rest = String(value).replace(members, '');
    return rest === '' ? step : this.after(this.after(step, name), rest);
  }

  private after(step: Step, text: string): Step {
    let next = step.next?.get(text);
    if (next !== undefined) return next;
    (step.next ??= new Map()).set(text, (next = new Step(text, step)));
    this.rememberedBytes += stepBytes + text.length;
    return next;
  }

  private forget(): void {
    this.names.clear();
    this.root = new Step();
    this.rememberedBytes = 0;
  }
}

/** Returns the key that the request would have if no header were part of it. */
export function withoutHeaders(key: CacheKey): CacheKey {
  return key.replace(variantPattern, '') as CacheKey;
}

function isListed(name: string, list: readonly string[]): boolean {
  return list.some((listed) => (listed.endsWith('*') ? name.startsWith(listed.slice(0, -1)) : name === listed));
}

function headersUpTo(last: Step): (readonly [name: string, value: string])[] {
  const found: [string, string][] = [];
  for (let step: Step | undefined = last; step?.previous !== undefined; step = step.previous.previous)
    found.push([step.previous.text, step.text]);
  return found.sort(([one], [other]) => Number(one > other) - Number(one < other));
}
