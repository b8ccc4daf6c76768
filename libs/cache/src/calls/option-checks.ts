import type { CallAuthentication } from './call-authenticator.js';
import { CacheOptionsError } from './options-error.js';

interface Range {
  readonly min: number;
  readonly max: number;
  readonly fallback: number;
}

/** Validates options and collects the problems, so that one error can report all of them. */
export class OptionChecks {
  private readonly problems: string[] = [];

  integer(name: string, value: unknown, range: Range): number {
    if (value === undefined) return range.fallback;
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= range.min && value <= range.max)
      return value;
    this.problems.push(`${name} must be a whole number from ${range.min} to ${range.max}, got ${describe(value)}`);
    return range.fallback;
  }

  /** Returns a function that validates an option like `integer`, but reads its value from `options` by name. */
  integersIn<Options extends object>(options: Options): (name: keyof Options & string, range: Range) => number {
    return (name, range) => this.integer(name, options[name], range);
  }

  text(name: string, value: unknown, pattern: RegExp, rule: string): string {
    if (typeof value === 'string' && pattern.test(value)) return value;
    this.problems.push(`${name} must be ${rule}, got ${describe(value)}`);
    return '';
  }

  httpUrl(name: string, value: unknown): string {
    if (typeof value === 'string' && isHttpUrl(value)) return value;
    this.problems.push(`${name} must be an http(s) URL without credentials, query or fragment, got ${describe(value)}`);
    return '';
  }

  oneOf<const T extends string>(name: string, value: unknown, allowed: readonly T[], fallback: T): T {
    if (value === undefined) return fallback;
    const found = allowed.find((candidate) => candidate === value);
    if (found === undefined) this.problems.push(`${name} must be one of ${allowed.join(', ')}, got ${describe(value)}`);
    return found ?? fallback;
  }

  /** A frozen copy of a list of names, or undefined if the option is absent or unusable. */
  names(name: string, value: unknown): readonly string[] | undefined {
    if (value === undefined) return undefined;
    const isName = (item: unknown): item is string => typeof item === 'string' && item !== '' && !item.includes('\0');
    if (Array.isArray(value) && value.every(isName)) return Object.freeze([...value]);
    this.problems.push(`${name} must be a list of names, got ${describe(value)}`);
    return undefined;
  }

  must(condition: boolean, problem: string): void {
    if (!condition) this.problems.push(problem);
  }

  authentication(auth: CallAuthentication): void {
    const usable = auth === 'none' || (typeof auth === 'object' && typeof auth?.sign === 'function');
    this.must(usable, `auth must be a CallAuthenticator or 'none', which disables authentication`);
  }

  /** Returns the frozen settings, or throws a `CacheOptionsError` with all problems. */
  result<Settings extends object>(module: string, settings: Settings): Readonly<Settings> {
    if (this.problems.length > 0) throw new CacheOptionsError(module, this.problems);
    return Object.freeze(settings);
  }
}

export function isHttpUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const url = new URL(text);
  const plain = url.username === '' && url.password === '' && url.search === '' && url.hash === '';
  return plain && (url.protocol === 'http:' || url.protocol === 'https:');
}

function describe(value: unknown): string {
  return value === undefined ? 'nothing' : (JSON.stringify(value) ?? typeof value);
}
