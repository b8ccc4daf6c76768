// Loading undici's entry point installs its dispatcher behind the application's `fetch`, in a global property that
// cannot be deleted. The pool's own module changes nothing global.
import type * as undici from 'undici/index.js';
// @ts-expect-error: undici declares types only for its entry point.
import BarePool from 'undici/lib/dispatcher/pool.js';

export type { Dispatcher } from 'undici/index.js';

/** A pool without the methods that undici's entry point adds. */
export type Pool = Omit<undici.Pool, 'request' | 'stream' | 'pipeline' | 'connect' | 'upgrade'>;
export const Pool: new (origin: string, options: undici.Pool.Options) => Pool = BarePool;
