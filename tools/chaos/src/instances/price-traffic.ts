import { setTimeout as sleep } from 'node:timers/promises';
import { PriceConnection } from './price-connection.js';
import { toyCount } from './price-table.js';

export interface TrafficOptions {
  readonly ports: readonly number[];
  /** The base path of the routes, such as `/toys`. */
  readonly path: string;
  /** The number of reads in flight at each instance. With 0, a toy is read only after it was written. */
  readonly depth: number;
  readonly writers: number;
  readonly writerPauseMs: number;
}

/**
 * Runs readers and writers on all instances. Each response is checked against the writes acknowledged before its
 * request.
 */
export class PriceTraffic {
  readonly counts = { reads: 0, hits: 0, stale: 0, failedReads: 0, changes: 0, failedChanges: 0 };
  firstStale: string | undefined;
  private readonly acknowledged = new Array<number>(toyCount).fill(0);
  private readonly connections: PriceConnection[] = [];
  private readonly loops: readonly Promise<void>[];
  private isStopped = false;

  constructor(private readonly options: TrafficOptions) {
    this.loops = [
      ...(options.depth === 0 ? [] : this.connect().map((connection) => this.keepReading(connection))),
      ...Array.from({ length: options.writers }, (_, writer) => this.keepWriting(writer)),
    ];
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.loops);
    for (const connection of this.connections) connection.close();
  }

  private connect(): readonly PriceConnection[] {
    const connections = this.options.ports.map((port) => new PriceConnection(port));
    this.connections.push(...connections);
    return connections;
  }

  private async keepReading(connection: PriceConnection): Promise<void> {
    while (!this.isStopped) {
      const reads = Array.from({ length: this.options.depth }, (_, at) => this.read(connection, at % toyCount));
      if ((await Promise.all(reads)).includes(false)) await sleep(200);
    }
  }

  private async keepWriting(writer: number): Promise<void> {
    const { path, writerPauseMs } = this.options;
    const [writing, reading] = [this.connect(), this.connect()];
    let lastReads: Promise<boolean>[] = [];
    for (let turn = writer; !this.isStopped; turn += 1) {
      const toy = Math.floor(Math.random() * toyCount);
      const response = await writing[turn % writing.length]?.request('PUT', `${path}/${toy}`);
      this.counts[response === undefined ? 'failedChanges' : 'changes'] += 1;
      if (response !== undefined) {
        this.acknowledged[toy] = Math.max(this.acknowledged[toy] ?? 0, response.price);
        // Read the changed toy at every instance without awaiting the responses, so that a paused instance handles
        // these reads first when it resumes.
        lastReads = reading.map((connection) => this.read(connection, toy));
      }
      await sleep(writerPauseMs);
    }
    await Promise.all(lastReads);
  }

  private async read(connection: PriceConnection, toy: number): Promise<boolean> {
    const due = this.acknowledged[toy] ?? 0;
    const response = await connection.request('GET', `${this.options.path}/${toy}`);
    this.counts[response === undefined ? 'failedReads' : 'reads'] += 1;
    if (response === undefined) return false;
    if (response.isHit) this.counts.hits += 1;
    if (response.price < due) {
      this.counts.stale += 1;
      this.firstStale ??= `toy ${toy} was shown at ${response.price} after ${due} was acknowledged, in a cache ${response.isHit ? 'hit' : 'miss'} on port ${connection.port}`;
    }
    return true;
  }
}
