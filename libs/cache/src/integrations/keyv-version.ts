/**
 * Detects the major version of Keyv. Versions before 5.2 always prefix keys, so invalidations would miss their
 * entries. The check runs here because `keyv` is an optional peer dependency without a version range, which lets an
 * application install this package with any version of `keyv`.
 *
 * @throws TypeError if the class is missing or too old
 */
export function keyvVersionOf(installed: { readonly prototype: object } | undefined): 5 | 6 {
  if (installed !== undefined && 'useKeyPrefix' in installed.prototype) return 5;
  if (installed !== undefined && 'serialization' in installed.prototype) return 6;
  throw new TypeError(
    'The bridge to cache-manager needs keyv 5.2 or later, and cache-manager 6 or later. ' +
      'Run: npm install keyv@5. Nothing was changed.',
  );
}
