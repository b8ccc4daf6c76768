import { cpSync, existsSync, readdirSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/after-test.js';
import { batch, run, snapshot } from '../testing/log-store-conformance.js';
import { FileLogStore } from './file-log-store.js';
import type { StoreCondition } from './log-store.js';
import { nodeFileOps } from './node-file-ops.js';
import { partNameOf } from './part-name.js';
import { FaultyFileOps } from './testing/faulty-file-ops.js';

const opened: FileLogStore[] = [];
const part = Buffer.from('a block of orders');
const parts = new Map([[partNameOf(part), part]]);

afterEach(async () => {
  for (const store of opened.splice(0)) await store.close();
});

/** Opens a store on the real disk, whose log has a snapshot and ends at entry 4. */
async function setUp() {
  const folder = join(await temporaryFolder('missing-files-'), 'log');
  const files = new FaultyFileOps(nodeFileOps);
  const conditions: StoreCondition[] = [];
  const failures: Error[] = [];
  const { promise: missing, resolve: reportMissing } = Promise.withResolvers<'missing'>();
  const store = new FileLogStore({
    dataDir: folder,
    files,
    segmentBytesMax: 4096,
    onFailure: (error) => failures.push(error),
    onCondition: (condition) => {
      conditions.push(condition);
      if (condition === 'missing') reportMissing(condition);
    },
  });
  opened.push(store);
  await store.open();
  await store.append(batch({ entries: run(1, 3, 1) }));
  await store.append(batch({ snapshot: snapshot(2, 1) }));
  await store.append(batch({ entries: run(4, 4, 1) }));
  const append = (): Promise<string> => store.append(batch({ entries: run(5, 5, 1) })).then(() => 'acknowledged');
  return { folder, files, store, conditions, failures, missing, append };
}

function filesIn(folder: string, suffix: string): string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(suffix))
    .sort()
    .map((name) => join(folder, name));
}

const remove = (...paths: string[]): void => paths.forEach((path) => rmSync(path, { recursive: true }));

function replaceByCopy(folder: string): void {
  renameSync(folder, `${folder}.old`);
  cpSync(`${folder}.old`, folder, { recursive: true });
}

describe('a log store whose files disappear [needs Linux]', () => {
  it.each<[string, (folder: string) => void]>([
    ['its folder is deleted', (folder) => remove(folder)],
    ['its folder is moved', (folder) => renameSync(folder, `${folder}.old`)],
    ['its folder is replaced by a copy', replaceByCopy],
    ['its segments are deleted', (folder) => remove(...filesIn(folder, '.wal'))],
    ['its snapshot is deleted', (folder) => remove(...filesIn(folder, '.snapshot'))],
  ])('does not acknowledge the next write after %s, and closes without a failure', async (_, damage) => {
    const { folder, store, failures, missing, append } = await setUp();

    damage(folder);
    const appended = append().catch((error: Error) => error.message);

    expect(await Promise.race([appended, missing])).toBe('missing');
    await store.close();
    expect(await appended).toContain('its files were deleted, moved or replaced');
    expect(failures).toEqual([]);
  });

  it.each<[string, (folder: string) => void]>([
    ['its folder', (folder) => remove(folder)],
    ['its snapshot', (folder) => remove(...filesIn(folder, '.snapshot'))],
    ['a part of its snapshot', (folder) => remove(...filesIn(folder, '.part'))],
    ['an older segment', (folder) => remove(...filesIn(folder, '1.wal'))],
    ['the content of its segments', (folder) => filesIn(folder, '.wal').forEach((path) => truncateSync(path))],
  ])('reports the deletion of %s while it is idle', async (_, damage) => {
    const { folder, store, missing } = await setUp();
    await store.parts?.save(parts);

    damage(folder);

    expect(await missing).toBe('missing');
  });

  it('acknowledges the delayed write when the folder is moved back', async () => {
    const { folder, conditions, missing, append } = await setUp();
    renameSync(folder, `${folder}.old`);
    const appended = append();
    await missing;

    renameSync(`${folder}.old`, folder);

    expect(await appended).toBe('acknowledged');
    expect(conditions).toEqual(['missing', 'writable']);
  });

  it.each<[string, (store: FileLogStore) => Promise<void> | undefined]>([
    ['a snapshot', (store) => store.append(batch({ snapshot: snapshot(4, 1) }))],
    ['a part', (store) => store.parts?.save(parts)],
  ])('does not fail if the folder is deleted while %s is written', async (_, write) => {
    const { folder, files, store, failures, missing } = await setUp();
    files.plan = ({ operation }) => void (operation === 'rename' && remove(folder));

    const written = write(store)?.catch(() => 'rejected');

    expect(await Promise.race([written, missing])).toBe('missing');
    await store.close();
    expect({ failures, isRecreated: existsSync(folder) }).toEqual({ failures: [], isRecreated: false });
  });

  it('reports nothing while it compacts the log, or when files that it does not need are deleted', async () => {
    const { folder, store, conditions } = await setUp();
    remove(...filesIn(folder, '.acknowledged'), ...filesIn(folder, '.lock-1'));

    for (let index = 5; index < 25; index++) {
      await Promise.all([
        store.parts?.save(parts),
        store.append(batch({ entries: run(index, index, 1) })),
        store.append(batch({ snapshot: snapshot(index, 1) })),
        store.parts?.retain(new Set()),
      ]);
    }

    expect(conditions).toEqual([]);
  });
});
