import { FileLogStore } from '../../src/log-store/file-log-store.js';
import { nodeFileOps } from '../../src/log-store/node-file-ops.js';
import { batch, run } from '../../src/testing/log-store-conformance.js';
import { loseUnsynced } from '../../src/log-store/testing/unsynced-writes.js';

/**
 * A child process for tests that appends entries until it is killed or reaches a limit. Its arguments are the data
 * folder, the mode (`plain` or `loseUnsynced`), the number of concurrent appenders and the maximum number of entries.
 *
 * It prints `open <lastIndex>` and then the index of each acknowledged entry. If the store cannot be opened, it prints
 * `refused <message>`.
 */
async function main([
  dataDir = '',
  mode = 'plain',
  appenders = '4',
  entriesMax = 'Infinity',
]: readonly string[]): Promise<void> {
  const store = new FileLogStore({
    dataDir,
    segmentBytesMax: 16_384,
    onFailure: (error) => {
      throw error;
    },
    files: mode === 'loseUnsynced' ? loseUnsynced(nodeFileOps) : nodeFileOps,
  });
  let last: number;
  try {
    last = (await store.open()).entries.at(-1)?.index ?? 0;
  } catch (error) {
    await print(`refused ${error instanceof Error ? error.message : String(error)}`);
    return;
  }
  await print(`open ${last}`);
  const appender = async (): Promise<never> => {
    for (;;) {
      if (last >= Number(entriesMax)) await new Promise(() => setInterval(() => undefined, 60_000));
      last += 1;
      const mine = last;
      await store.append(batch({ entries: run(mine, mine, 1) }));
      await print(`${mine}`);
    }
  };
  await Promise.all(Array.from({ length: Number(appenders) }, appender));
}

/**
 * Prints a line and resolves when it has been flushed. `writeSync` is not used, because it would throw if a slow reader
 * let the pipe fill up.
 */
function print(line: string): Promise<unknown> {
  return new Promise((resolve) => process.stdout.write(`${line}\n`, resolve));
}

await main(process.argv.slice(2));
