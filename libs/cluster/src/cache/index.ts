// The frontend needs these, and the package has no supported equivalent. They have their own entry point, so that an
// order replica does not load the cache.
export { formatVersion, variantOf } from '@quorumkit/cache/internal';
