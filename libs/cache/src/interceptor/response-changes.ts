import type { HeaderValue, StoredHeaders } from '../serving/response/payload.js';
import type { HttpResponse } from './http-response.js';

/** Finds the status and the headers that have changed since this object was created. */
export class ResponseChanges {
  private readonly statusBefore: number;
  private readonly before: ReadonlyMap<string, HeaderValue | undefined>;

  constructor(private readonly response: HttpResponse) {
    this.statusBefore = response.status;
    this.before = response.headers();
  }

  hasStatus(): boolean {
    return this.response.status !== this.statusBefore;
  }

  isEmpty(): boolean {
    return !this.hasStatus() && this.changed().length === 0;
  }

  /** Names the changed headers, except for those in `allowed` that were given a value of their own. */
  headersBeyond(allowed: readonly string[]): readonly string[] {
    return this.changed()
      .filter(([name, value]) => !allowed.includes(name) || !this.isOwnValue(name, value))
      .map(([name]) => name);
  }

  headers(): StoredHeaders | undefined {
    const set = this.changed().filter((header): header is [string, HeaderValue] => header[1] !== undefined);
    return set.length === 0 ? undefined : new Map(set);
  }

  undo(): void {
    const { response } = this;
    if (this.hasStatus()) response.status = this.statusBefore;
    for (const [name] of this.changed()) response.setHeader(name, this.before.get(name));
  }

  /** A value that extends the earlier one is not the header's own, because that part may belong to this client. */
  private isOwnValue(name: string, value: HeaderValue | undefined): boolean {
    if (value === undefined) return false;
    const earlier = this.before.get(name);
    return earlier === undefined || !String(value).startsWith(`${String(earlier)},`);
  }

  private changed(): readonly [name: string, value: HeaderValue | undefined][] {
    const now = this.response.headers();
    return [...new Set([...this.before.keys(), ...now.keys()])]
      .filter((name) => now.get(name)?.toString() !== this.before.get(name)?.toString())
      .map((name) => [name, now.get(name)]);
  }
}
