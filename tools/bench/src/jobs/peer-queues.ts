import { loadPackage } from '../harness/install-packages.js';
import { setting } from '../harness/settings.js';
import { concurrency, type Queue } from './queue.js';

// These are the parts of the two APIs that the benchmarks use. Their own types are not available at build time.
type PgBoss = new (url: string) => {
  start(): Promise<unknown>;
  createQueue(name: string): Promise<unknown>;
  send(name: string, data: object, options: object): Promise<unknown>;
};

interface GraphileWorker {
  readonly Logger: new (factory: () => () => void) => object;
  makeWorkerUtils(options: object): Promise<{
    migrate(): Promise<void>;
    addJob(name: string, data: object, options: object): Promise<unknown>;
  }>;
  run(options: object): Promise<{ stop(): Promise<void> }>;
}

/** Opens pg-boss without a worker, because only its `send` is measured. */
export async function openPgBoss(url: string): Promise<Pick<Queue, 'add'>> {
  const boss = new (loadPackage(setting('PEER_FOLDER'), 'pg-boss') as { readonly PgBoss: PgBoss }).PgBoss(url);
  await boss.start();
  await boss.createQueue('work');
  return { add: (id, at) => boss.send('work', { id }, { startAfter: at }) };
}

export async function openGraphileWorker(url: string, work: () => void): Promise<Queue> {
  const graphile = loadPackage(setting('PEER_FOLDER'), 'graphile-worker') as GraphileWorker;
  const options = { connectionString: url, logger: new graphile.Logger(() => () => undefined), noHandleSignals: true };
  const utils = await graphile.makeWorkerUtils(options);
  await utils.migrate();
  let runner: Awaited<ReturnType<GraphileWorker['run']>> | undefined;
  return {
    add: (id, at) => utils.addJob('work', { id }, { runAt: at }),
    release: async () => (runner = await graphile.run({ ...options, concurrency, taskList: { work } })),
    async hold() {
      await runner?.stop();
      runner = undefined;
    },
  };
}
