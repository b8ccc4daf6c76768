import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Interrupts } from '@toystore/service/interrupts';
import { serverProblem } from '../store/log-server.js';
import { startStore } from '../store/start-store.js';
import type { LocalStore } from '../store/local-store.js';
import { howItEnded } from '../supervision/supervisor.js';
import { serviceLogPath } from '../supervision/service-log.js';
import { commandsForStore } from '../hints/commands-for-store.js';
import { shellWord } from '../hints/shell-word.js';
import { shopSettings } from './shop-settings.js';
import { storeSettings } from './store-settings.js';
import { hasPassword, redactEngine } from '../store/redact-engine.js';
import { engineEnvironment } from '../store/store-name.js';
import { LabError, messageOf } from '../lab-error.js';
import { recordStart } from '../store/record-start.js';
import { watchFirstImport } from '../toys/first-import.js';
import { stopOnHangUp } from './stop-on-hang-up.js';
import { surviveErrors } from './survive-errors.js';
import { typedPath } from './typed-path.js';
import { welcome } from './welcome.js';

export interface UpOptions {
  port: number;
  dataDir: string;
  faults: boolean;
  frontends: number;
  catalogs?: number;
  engine?: string;
  currency?: string;
  restock?: boolean;
}

/**
 * Runs the store in the foreground until a signal or `lab down` stops it. The processes write to their log files, not
 * to the terminal. The first signal stops the store gracefully, and a second one stops it immediately.
 */
export async function up(options: UpOptions & { log: (line: string) => void }): Promise<void> {
  const { port, faults, frontends, catalogs } = options;
  const dataDir = resolve(options.dataDir);
  const log = (text: string): void => options.log(commandsForStore(text, { dataDir, port }));
  const env = {
    ...storeSettings(process.env, typedPath),
    ...(options.engine !== undefined && { ENGINE: options.engine }),
    ...shopSettings(options),
  };
  const toys = (env as Record<string, string | undefined>)['TOYS_CSV'];
  if (toys !== undefined && existsSync(join(dataDir, 'catalog', 'catalog.csv')))
    log(
      `${toys} is ignored: the store in ${dataDir} imported its toys when it first started. To import new toys and prices while it runs: npm run lab -- toys import ${[shellWord(toys), process.env['TOYS_CSV_OPTIONS']].filter(Boolean).join(' ')}`,
    );
  if (options.engine !== undefined && options.engine !== process.env['ENGINE'] && hasPassword(options.engine))
    log(
      `The password in --engine is visible to every user of this machine in the process list. Put it into a file instead, set ENGINE_PASSWORD_FILE to the path of that file, and run: npm start -- --engine ${shellWord(redactEngine(options.engine))}`,
    );
  const firstImport = watchFirstImport(dataDir);
  let starting: LocalStore | undefined;
  let ready = false;
  const interrupts = new Interrupts({
    onFirst: (signal) => {
      log(`${signal}: stopping the store. A second signal stops it immediately.`);
      void starting?.stop();
    },
    onAgain: (signal) => {
      log(`${signal} again: stopping immediately.`);
      void starting?.stopNow();
    },
  });
  stopOnHangUp(interrupts, () => starting, log);
  surviveErrors();

  try {
    const store = await startStore({
      port,
      dataDir,
      faults,
      frontends,
      ...(catalogs !== undefined && { catalogs }),
      env,
      onNetworkTrouble: log,
      onNotice: log,
      onMissing: ({ name, why }) =>
        log(
          `${name} is missing, and the store opens without it. ${why}\nTo start it again: npm run lab -- start ${name}`,
        ),
      onStarting: (store) => {
        starting = store;
        if (interrupts.signal.aborted) void store.stop();
        log(
          `Starting ${several(store, 'catalog')}, three order replicas and ${several(store, 'frontend')} in ${dataDir} …`,
        );
        void serverProblem({ ...env, ...engineEnvironment({ ...process.env, ...env }, dataDir) }).then((problem) => {
          if (problem !== undefined)
            log(`The store will open when its log server is available. Current problem: ${problem}`);
        });
        // Load the rest of the export's code now, because `git clean` deletes it together with the data folder.
        import('../moving/store-state.js').catch((error: unknown) => log(messageOf(error)));
      },
      onUnexpectedExit: (name, exit) => {
        // During startup, the error from startStore already reports the exit, with the last log lines.
        if (ready)
          log(
            `${name} (pid ${exit.pid}) ended unexpectedly${howItEnded(exit)}. It stays down until it is started again: npm run lab -- start ${name}. Its log: ${serviceLogPath(`${dataDir}/${name}`)}`,
          );
      },
    });
    ready = true;
    if (!store.isStopping) await recordStart({ dataDir, env: { ...process.env, ...env }, log });
    const report = firstImport();
    if (report !== undefined) options.log(report.text);
    log(welcome(store));
    await store.stopped;
    log('Everything has stopped.');
  } catch (error) {
    if (!interrupts.signal.aborted) {
      const report = firstImport();
      throw report?.usable === false ? new LabError('start-failed', report.text, { cause: error }) : error;
    }
    await starting?.stopped;
    log('Everything has stopped.');
  }
}

function several(store: LocalStore, kind: 'catalog' | 'frontend'): string {
  const count = store.services.filter(({ spec }) => spec.kind === kind).length;
  return count === 1 ? `the ${kind}` : `${count} ${kind}s`;
}
