import { durability } from './log-store/durability.js';
import { failures } from './log-store/failures.js';
import { logChanges } from './log-store/log-changes.js';
import type { LogStoreBehaviours, LogStoreUnderTest } from './log-store/log-store-under-test.js';
import { opening } from './log-store/opening.js';
import { describeBehaviours, type TestRunner } from './describe-behaviours.js';

export type { LogStoreUnderTest } from './log-store/log-store-under-test.js';
export { batch, run, snapshot, vote } from './log-store/stored-state.js';

/**
 * Registers the conformance tests that every {@link LogStore} must pass. Call it in a spec file. The tests use Node's
 * `assert` module, so they need no assertion library.
 *
 * @param name - The name of the implementation, which appears in the title of the suite.
 * @param create - Creates empty storage with methods to inject faults. It is called once for each test, and the storage
 * is disposed of afterwards.
 * @param runner - The `describe` and `it` functions to use. The default is the test runner's globals.
 *
 * @example
 * ```ts
 * describeLogStore('MyLogStore', async () => createMyStorageUnderTest());
 * ```
 */
export function describeLogStore(
  name: string,
  create: () => Promise<LogStoreUnderTest>,
  runner: TestRunner = globalThis as unknown as TestRunner,
): void {
  describeBehaviours(runner, `${name} as a log store`, create, behaviours);
}

const behaviours: LogStoreBehaviours = { ...durability, ...logChanges, ...opening, ...failures };
