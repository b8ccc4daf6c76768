/** The mode for a single process. In 0.10.0, on which `cache-comparison.ts` also runs these programs, it has no name. */
export const oneProcess = (process.env['CACHE_RELEASE'] === 'previous' ? {} : { instances: 'one' }) as {
  readonly instances: 'one';
};
