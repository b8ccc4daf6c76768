// `@quorumkit/cache/internal`: names for the other projects of this repository. Any release may change them.

export { formatVersion } from './core/version.js';
export type { Committed } from './publishing/cache-publisher.js';
export type { CachedResult } from './serving/loaded.js';
