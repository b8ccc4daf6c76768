import { createRequire } from 'node:module';
import type { Keyv } from 'keyv';

/**
 * Returns the `Keyv` class that the application has loaded with `require`, if any. keyv has a separate class for each
 * module format, and `@nestjs/cache-manager` 3.0 wraps an instance of the other class in a second Keyv.
 */
export function requiredKeyv(): typeof Keyv | undefined {
  try {
    const require = createRequire(import.meta.url);
    return (require.cache[require.resolve('keyv')]?.exports as { Keyv?: typeof Keyv } | undefined)?.Keyv;
  } catch {
    // A bundle may run without `node_modules`.
    return undefined;
  }
}
