import type { ModulesContainer } from '@nestjs/core';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';

/**
 * Throws if the application has more than one `LeaderModule`. Two modules would mount the same routes and run two
 * members with the same id.
 *
 * @param host - A class that every `LeaderModule` provides.
 */
export function rejectSecondModule(modules: ModulesContainer, host: new (...args: never[]) => object): void {
  const found = [...modules.values()].filter(({ providers }) => providers.has(host));
  if (found.length < 2) return;
  const importers = [...modules.values()].filter(({ imports }) => found.some((module) => imports.has(module)));
  throw new InvalidOptionsError('LeaderModule', [
    `it is configured ${found.length} times in this application (imported by ${importers.map(({ name }) => name).join(', ')}): ` +
      'call forRoot once, with all groups and isGlobal: true, in the root module',
  ]);
}
