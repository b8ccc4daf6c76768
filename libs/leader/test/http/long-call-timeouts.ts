import { jest } from '@jest/globals';
import { afterTest } from '../after-test.js';

/**
 * Gives each call to a member at least 30 s, until the current test ends. Some checks at startup make a single call
 * with a short, fixed timeout, and conclude that nothing runs at the address if the machine stalls during that call.
 */
export function lengthenCallTimeouts(): void {
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  const spy = jest.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => timeout(Math.max(ms, 30_000)));
  afterTest(() => spy.mockRestore());
}
