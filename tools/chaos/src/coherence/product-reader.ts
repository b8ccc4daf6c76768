import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { productPath } from '@toystore/contracts';
import type { Prng } from '@toystore/simulate/world/prng';
import type { FrontendAddress } from '../shopping/frontend-address.js';
import type { KnownStock, StockBound } from '../verdict/stock-bound.js';
import { ResponseStream, type ReadResponse } from './response-stream.js';
import { lateMs, type ReadTally } from './read-tally.js';
import type { ChangeClock } from './change-clock.js';

export interface ProductReaderOptions {
  readonly frontend: FrontendAddress;
  /** Sorted by popularity, highest first. */
  readonly products: readonly string[];
  readonly random: Prng;
  readonly bound: StockBound;
  readonly changeClock: ChangeClock;
  readonly tally: ReadTally;
  /** The number of reads in flight on the connection. With 1, reads are never pipelined. */
  readonly depth: number;
  readonly stop: AbortSignal;
}

interface ReadInFlight {
  readonly product: string;
  readonly known: KnownStock;
  readonly sentAtMs: number;
  readonly afterChange: boolean;
}

/** The most reads in flight on one connection, even if the frontend has stalled. */
const inFlightMax = 64;
const stallMs = 150;
const stallCheckMs = 100;
const errorBackoffMs = 25;
const reconnectDelayMs = 50;
const connectLimitMs = 1_000;
/**
 * The exponent that skews reads towards the first few of ten products, so that a cache with seven entries gets hits.
 */
const popularity = 2.2;
/** The share of reads that request the product that was just sold or restocked. */
const justChangedShare = 0.5;

/**
 * Sends pipelined product reads to one frontend over a keep-alive connection until it is stopped. Each response is
 * checked against the writes that were acknowledged before its request.
 *
 * A stalled frontend keeps receiving requests at a low rate, because its responses after it resumes must reflect the
 * writes made meanwhile. Rejects if the frontend sends bytes that are not HTTP responses.
 */
export async function readProducts(options: ProductReaderOptions): Promise<void> {
  const requests = new Map(
    options.products.map((name) => [name, `GET ${productPath(name)} HTTP/1.1\r\nhost: store\r\n\r\n`]),
  );
  while (!options.stop.aborted) {
    await new ReaderConnection(options, requests).done;
    if (!options.stop.aborted) await sleep(reconnectDelayMs);
  }
}

class ReaderConnection {
  /** Resolves when the connection has ended. */
  readonly done: Promise<void>;
  private readonly socket: Socket;
  private readonly responses = new ResponseStream();
  private readonly inFlight: ReadInFlight[] = [];
  private readonly stallCheck: NodeJS.Timeout;
  private backoffTimer: NodeJS.Timeout | undefined;
  private failure: unknown;

  constructor(
    private readonly options: ProductReaderOptions,
    private readonly requests: ReadonlyMap<string, string>,
  ) {
    const { hostname, port } = new URL(options.frontend.url);
    this.socket = connect({ host: hostname, port: Number(port), noDelay: true });
    this.socket.setTimeout(connectLimitMs, () => {
      if (this.socket.connecting) this.socket.destroy();
    });
    this.socket.once('connect', () => this.fill());
    this.socket.on('data', (chunk: Buffer) => this.takeOrFail(chunk));
    this.socket.once('end', () => this.socket.destroy());
    this.stallCheck = setInterval(() => this.sendMore(), stallCheckMs);
    const onStop = (): void => void this.socket.destroy();
    options.stop.addEventListener('abort', onStop);
    this.done = new Promise((resolve, reject) => {
      // Ignore socket errors, because frontends are killed on purpose. Requests without a response are counted.
      this.socket.on('error', () => undefined);
      this.socket.once('close', () => {
        clearInterval(this.stallCheck);
        clearTimeout(this.backoffTimer);
        options.stop.removeEventListener('abort', onStop);
        options.tally.at(options.frontend.name).unanswered += this.inFlight.length;
        if (this.failure === undefined) resolve();
        else reject(this.failure as Error);
      });
    });
  }

  /** Parses response bytes. A parse error fails the test, so that it is not mistaken for a killed frontend. */
  private takeOrFail(chunk: Buffer): void {
    try {
      this.take(chunk);
    } catch (error) {
      this.failure = error;
      this.socket.destroy();
    }
  }

  private take(chunk: Buffer): void {
    let refused = false;
    for (const response of this.responses.push(chunk)) {
      const read = this.inFlight.shift();
      if (read === undefined)
        throw new Error(`${this.options.frontend.name} responded to a request that was not sent.`);
      if (response.status === 200) {
        this.judge(read, response);
        continue;
      }
      refused = true;
      this.options.tally.at(this.options.frontend.name).refused += 1;
    }
    if (this.options.stop.aborted) return;
    if (!refused) this.fill();
    // Back off after an error response, so that the store can recover.
    else this.backoffTimer ??= setTimeout(() => this.endBackoff(), errorBackoffMs);
  }

  private judge(read: ReadInFlight, { hit, version, body }: ReadResponse): void {
    const { bound, tally, frontend } = this.options;
    const reads = tally.at(frontend.name);
    const { quantity } = (JSON.parse(body) as { data: { quantity: number } }).data;
    const waitedMs = performance.now() - read.sentAtMs;
    tally.checked += 1;
    reads.checked += 1;
    if (hit) reads.hits += 1;
    if (read.afterChange) reads.afterChange += 1;
    if (waitedMs > lateMs) reads.late += 1;
    const wrong = bound.judge(read.product, { quantity, version }, read.known);
    if (wrong !== undefined) {
      tally.noteWrong(
        `${frontend.name}, ${hit ? 'from its cache' : 'not from its cache'}, ${Math.round(waitedMs)} ms after the request: ${wrong}`,
      );
    }
  }

  private endBackoff(): void {
    this.backoffTimer = undefined;
    this.fill();
  }

  private fill(): void {
    if (this.backoffTimer === undefined) this.send(this.options.depth - this.inFlight.length);
  }

  private sendMore(): void {
    const [oldest] = this.inFlight;
    const stands = oldest !== undefined && performance.now() - oldest.sentAtMs > stallMs;
    if (stands && this.options.depth > 1 && this.inFlight.length < inFlightMax) this.send(1);
  }

  private send(count: number): void {
    const { bound, changeClock } = this.options;
    if (count <= 0 || this.socket.destroyed) return;
    const sentAtMs = performance.now();
    let bytes = '';
    for (let sent = 0; sent < count; sent += 1) {
      const product = this.pick(sentAtMs);
      const afterChange = changeClock.isFresh(product, sentAtMs);
      this.inFlight.push({ product, known: bound.known(product), sentAtMs, afterChange });
      bytes += this.requests.get(product) ?? '';
    }
    this.socket.write(bytes);
  }

  private pick(nowMs: number): string {
    const { products, random, changeClock } = this.options;
    const justChanged = changeClock.justChanged(nowMs);
    if (justChanged !== undefined && random.next() < justChangedShare) return justChanged;
    return products[Math.floor(products.length * random.next() ** popularity)] as string;
  }
}
