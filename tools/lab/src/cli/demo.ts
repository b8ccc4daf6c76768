import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Interrupts } from '@toystore/service/interrupts';
import { tourOf } from '@toystore/demo/tour';
import { imageDataDir, isInImage } from '../installation/image.js';
import { messageOf } from '../lab-error.js';
import type { LocalStore } from '../store/local-store.js';
import { startStore } from '../store/start-store.js';
import { stopOnHangUp } from './stop-on-hang-up.js';

const conclusions = {
  held: 'Every guarantee held.',
  violated: 'A guarantee was violated.',
  unfinished: 'The tour could not finish.',
} as const;
type Outcome = keyof typeof conclusions;

/**
 * Starts a temporary store, runs the guided tour unattended, and reports whether every guarantee held. Resolves to the
 * exit code.
 */
export async function demo({ log }: { readonly log: (line: string) => void }): Promise<number> {
  const dataDir = await temporaryFolder();
  let store: LocalStore | undefined;
  const interrupts = new Interrupts({
    onFirst: () => {
      log('\nStopping the store. Press Ctrl-C again to stop it immediately.');
      void store?.stop();
    },
  });
  stopOnHangUp(interrupts, () => store, log);
  const { signal } = interrupts;
  const interrupted = once(signal, 'abort').then((): Outcome => 'unfinished');
  let outcome: Outcome = 'unfinished';
  try {
    log('Starting a store …');
    const onStarting = (starting: LocalStore): void => {
      store = starting;
      if (signal.aborted) void starting.stop();
    };
    const started = await startStore({ dataDir, faults: true, env: { RESTOCK: 'on' }, onStarting });
    outcome = await Promise.race([runTour(started, { log, signal }), interrupted]);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await store?.stop();
  }
  if (outcome !== 'held' && !signal.aborted) {
    log(`\n${conclusions[outcome]} The logs and data of the processes are in ${dataDir}.`);
    return 1;
  }
  if (outcome === 'held') log(`\n${conclusions.held}`);
  await rm(dataDir, { recursive: true, force: true });
  return interrupts.exitCode ?? 0;
}

/** Falls back to the image's volume, which is the only writable folder of a container with a read-only root. */
function temporaryFolder(): Promise<string> {
  const createIn = (parent: string): Promise<string> => mkdtemp(join(parent, 'toystore-demo-'));
  return isInImage() ? createIn(tmpdir()).catch(() => createIn(imageDataDir)) : createIn(tmpdir());
}

/** Runs the steps of the tour until one finds a violation or cannot finish. */
async function runTour(
  store: LocalStore,
  { log, signal }: { readonly log: (line: string) => void; readonly signal: AbortSignal },
): Promise<Outcome> {
  for (const page of store.pageUrls) log(`Watch it: ${page}`);
  for (const [offset, { title, look: hint, why, run }] of tourOf(store).entries()) {
    log(`\n${offset + 1}. ${title}\n   ${hint}`);
    const { ok, found } = await run(store).catch((error: unknown) => ({ ok: undefined, found: messageOf(error) }));
    // The result of a step is meaningless if the store was being stopped, so it is not reported.
    if (signal.aborted) return 'unfinished';
    log(ok === undefined ? `   ${found}` : `   ${ok ? '✓' : '✗'} ${found}\n   ${why}`);
    if (ok !== true) return ok === undefined ? 'unfinished' : 'violated';
  }
  return 'held';
}
