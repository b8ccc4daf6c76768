import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { until } from '../store-under-test.js';
import { type Deployment, urlOf } from './deployment.js';

/** One attempt to order, or to read a toy or an order. `status` is 0 if the frontend did not respond. */
interface Attempt {
  readonly url: string;
  readonly name: string;
  readonly status: number;
  readonly number?: number;
  readonly began: number;
  readonly ms: number;
}

/** Orders until the test sends a message or ends, but for no longer than ten minutes. */
const program = `
  let isOpen = true;
  const end = Date.now() + 600_000;
  for (const event of ['message', 'disconnect']) process.once(event, () => (isOpen = false));
  await Promise.all(process.argv.slice(1).map(async (url) => {
    for (let turn = 0; isOpen && Date.now() < end; turn++) {
      const name = ['tux', 'fox', 'whale'][turn % 3];
      const began = Date.now();
      const [target, request] = url.endsWith('/orders') ? [url, { method: 'POST', body: JSON.stringify({ name, quantity: 1 }) }] : [url.endsWith('/') ? url + name : url];
      const response = await fetch(target, { ...request, signal: AbortSignal.timeout(15_000) }).catch(() => undefined);
      const number = (await response?.json().catch(() => undefined))?.data?.order_number;
      console.log(JSON.stringify({ url, name, status: response?.status ?? 0, number, began, ms: Date.now() - began }));
      await new Promise((resolve) => setTimeout(resolve, Number(process.env.PAUSE_MS)));
    }
  }));
  process.disconnect();
`;

/** One shopper for each of some frontends. They never retry, so every failed request is visible. */
export class ImpatientShoppers {
  readonly attempts: Attempt[] = [];
  private readonly child: ChildProcess;
  private readonly closed: Promise<unknown>;

  constructor(deployment: Deployment, places: readonly number[], { paths = ['/orders'], pauseMs = 100 } = {}) {
    const urls = places.flatMap((place) => paths.map((path) => urlOf(place) + path));
    const command = [process.execPath, '--input-type=module', '--eval', program, ...urls];
    this.child = deployment.spawn(undefined, command, { PAUSE_MS: String(pauseMs) });
    const lines = createInterface({ input: this.child.stdout as NodeJS.ReadableStream });
    lines.on('line', (line) => this.attempts.push(JSON.parse(line) as Attempt));
    this.closed = once(lines, 'close');
  }

  get placed(): readonly Attempt[] {
    return this.attempts.filter(({ number }) => number !== undefined);
  }

  /** The requests that failed. A sold-out toy (409) is no failure. */
  get failed(): readonly Attempt[] {
    return this.attempts.filter(({ status }) => status !== 200 && status !== 409);
  }

  async untilMorePlaced(): Promise<void> {
    const wanted = this.placed.length + 20;
    await until('more orders are placed', () => Promise.resolve(this.placed.length >= wanted));
  }

  async stop(): Promise<void> {
    if (this.child.connected) this.child.send('stop');
    await this.closed;
  }

  /** Writes the acknowledged orders below number `count` as an order file for `lab verify`, and returns its path. */
  async save(path: string, count = Infinity): Promise<string> {
    const rows = this.placed
      .filter(({ number = 0 }) => number < count)
      .map(({ number, name }) => `${number},${name},1\n`);
    await writeFile(path, `number,name,quantity\n${rows.join('')}`);
    return path;
  }
}
