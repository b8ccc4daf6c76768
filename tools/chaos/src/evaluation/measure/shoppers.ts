import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { RunReport } from '@toystore/report';

const program = fileURLToPath(new URL('./shopper-process.js', import.meta.url));

export interface Workload {
  readonly url: string;
  readonly clients: number;
  readonly prob: number;
  /** Without a time limit, the shoppers run until they are stopped. */
  readonly seconds?: number;
  readonly seed: number;
}

/** The latency of every request, in ms. */
export type Samples = Readonly<Record<keyof RunReport['latency'], number[]>>;

export interface Measurement {
  readonly run: RunReport;
  readonly samples: Samples;
}

export type ShopperRequest = { readonly kind: 'shop'; readonly workload: Workload } | { readonly kind: 'stop' };
export type ShopperResponse = Measurement | { readonly error: string };

/** The shoppers could not use the store. The message contains their error. */
export class ShoppingFailedError extends Error {
  override readonly name = 'ShoppingFailedError';
}

/** Runs all workloads in one child process, because a new process would add its own warm-up to each of them. */
export class Shoppers {
  // The child has its own process group, so that Ctrl-C reaches it only through `stop`.
  private readonly child: ChildProcess = spawn(process.execPath, [program], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    detached: true,
    windowsHide: true,
  });
  private readonly ended: Promise<ShopperResponse> = new Promise((resolve) => {
    this.child.on('error', ({ message }) => resolve({ error: message }));
    this.child.on('exit', (code, signal) => resolve({ error: `Their process ended with ${signal ?? code}.` }));
  });

  /**
   * Runs one workload at a time, and verifies its orders, even if `stop` ends it early. Rejects with a
   * {@link ShoppingFailedError} if the shoppers could not shop.
   */
  async run(workload: Workload, stop: AbortSignal): Promise<Measurement> {
    const send = (request: ShopperRequest): void => void this.child.send(request);
    const interrupt = (): void => send({ kind: 'stop' });
    send({ kind: 'shop', workload });
    stop.addEventListener('abort', interrupt);
    if (stop.aborted) interrupt();
    const received = once(this.child, 'message').then(([message]) => message as ShopperResponse);
    const response = await Promise.race([this.ended, received]);
    stop.removeEventListener('abort', interrupt);
    if ('run' in response) return response;
    throw new ShoppingFailedError(`The shoppers failed, so there is no report. ${response.error}`);
  }

  async close(): Promise<void> {
    this.child.kill();
    await this.ended;
  }
}
