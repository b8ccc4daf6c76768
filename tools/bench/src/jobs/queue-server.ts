// Opens the job queue that `QUEUE` names. Prints its port and runs until stopped.
// `GET /<step>/<count>` performs one of the steps below, and responds when it has finished.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setting } from '../harness/settings.js';
import { openLeaderJobs } from './leader-queue.js';
import { openGraphileWorker, openPgBoss } from './peer-queues.js';
import type { Queue } from './queue.js';

const dayMs = 24 * 60 * 60 * 1000;
const fillersCount = 50;

let onRun = (): void => undefined;
const openers = { quorumkit: openLeaderJobs, 'pg-boss': openPgBoss, 'graphile-worker': openGraphileWorker };
export type QueueName = keyof typeof openers;
const queue = (await openers[setting('QUEUE') as QueueName](setting('DATABASE_URL'), () => onRun())) as Queue;

const steps = {
  /** Adds runs that are due tomorrow, one call at a time. */
  async schedule(count: number): Promise<void> {
    for (let added = 0; added < count; added++) await queue.add(randomUUID(), new Date(Date.now() + dayMs));
    await queue.settle?.();
  },

  /** Adds runs that are due, without starting them. */
  async fill(count: number): Promise<void> {
    await queue.hold();
    let remaining = count;
    const fill = async (): Promise<void> => {
      while (remaining-- > 0) await queue.add(randomUUID(), new Date());
    };
    await Promise.all(Array.from({ length: fillersCount }, fill));
  },

  async drain(count: number): Promise<void> {
    let remaining = count;
    const ran = new Promise<void>((resolve) => (onRun = () => void (--remaining === 0 && resolve())));
    await queue.release();
    await ran;
    await queue.hold();
  },
};
export type Step = keyof typeof steps;

const server = createServer(async (request, response) => {
  const [, step, count] = (request.url ?? '').split('/');
  await steps[step as Step](Number(count));
  response.end();
});
await once(server.listen(0, '127.0.0.1'), 'listening');
process.stdout.write(`${(server.address() as AddressInfo).port}\n`);
process.on('disconnect', () => process.exit(0));
