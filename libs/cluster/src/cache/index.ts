// The frontend needs these internal exports, for which `@quorumkit/cache` has no public equivalent. They have their own
// entry point, so that an order replica does not load the cache.
export { formatVersion, variantOf } from '@quorumkit/cache/internal';
