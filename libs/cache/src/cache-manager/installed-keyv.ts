// The default import, because webpack replaces calls of an imported `createRequire` with `undefined`.
import Module from 'node:module';
import { join, resolve } from 'node:path';

import type { KeyvClass } from './coherent-keyv.js';
import { KeyvMissingError } from './keyv-missing-error.js';

/**
 * Loads the application's own `keyv`, resolved from its main file or its working directory. The package is loaded on
 * demand, so that the main entry point of this package works without it. It is loaded synchronously, because the
 * options for cache-manager are returned synchronously.
 */
export function installedKeyv(
  places: readonly string[] = [resolve(process.argv[1] ?? '.'), join(process.cwd(), 'package.json')],
): KeyvClass {
  for (const place of places) {
    try {
      return (Module.createRequire(place)('keyv') as { readonly Keyv: KeyvClass }).Keyv;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  throw new KeyvMissingError(places);
}
