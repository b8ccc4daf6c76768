import { setTimeout as sleep } from 'node:timers/promises';

import type { LeaderGroups } from '@quorumkit/leader';
import { StreamCaller, type StreamCallerOptions } from '@quorumkit/leader/internal';

import { LeaderTakesNoPartError } from '../instances/instance-group.js';

type PostCaller = ReturnType<LeaderGroups['memberStreams']['callerOf']>;

/**
 * The two kinds of call to the leader. Each has its own connections, so that heartbeats and polls (`lease`) never queue
 * behind the writes that wait for them.
 */
export type Lane = 'lease' | 'writes';

/** How many ms calls wait for the HTTP upgrade before they use POST. A proxy may never respond to an upgrade. */
const streamWaitMs = 250;

export interface LeaderConnectionOptions extends Pick<StreamCallerOptions, 'path' | 'secret' | 'parties'> {
  readonly url: string;
  readonly term: number;
  /** Returns the path of the leader's Unix socket, if the leader shares this process's port (cluster workers). */
  socket(): Promise<string | undefined>;
  postCaller(socketPath: string | undefined): PostCaller;
  /** Called when the persistent connection to the leader and the fallback to POST requests have both failed. */
  onBroken(): void;
}

/** Sends calls to the leader of one term: over a persistent connection if one is open, and otherwise by POST. */
export class LeaderConnection {
  private readonly prepared: Promise<void>;
  private readonly lanes = new Map<Lane, PostCaller>();
  private stream: StreamCaller | undefined;
  /** The outcome of the first attempt to open the stream: undefined on success, or else the reason for the failure. */
  private opened: ReturnType<StreamCaller['open']> | undefined;
  private socketPath: string | undefined;
  private absence: LeaderTakesNoPartError | undefined;
  private isClosed = false;

  constructor(private readonly options: LeaderConnectionOptions) {
    this.prepared = this.prepare();
  }

  /**
   * Returns whether this connection leads to the leader process of `term` itself, and not just to a port that several
   * processes may share.
   */
  isDirectFor(term: number): boolean {
    return this.socketPath !== undefined && this.options.term === term;
  }

  /**
   * Sends a call to the leader. It fails with `LeaderTakesNoPartError` only if the leader itself reports that it runs
   * without the `acrossInstances` option. An HTTP status code alone is not taken as such a report.
   */
  call(body: Uint8Array, lane: Lane): Promise<Buffer> {
    if (this.stream?.isReady === true) return this.callOver(this.stream, body);
    return this.prepared.then(() => this.callWithoutStream(body, lane));
  }

  close(): void {
    this.isClosed = true;
    this.stream?.close();
    for (const caller of this.lanes.values()) caller.close();
  }

  private async prepare(): Promise<void> {
    const { url, path, secret, parties, socket } = this.options;
    const socketPath = (this.socketPath = await socket());
    if (this.isClosed) return;
    const { origin, host, pathname } = new URL(url);
    const baseUrl = socketPath === undefined ? origin : `http://${host}`;
    const address = { baseUrl, socketPath, path: pathname.replace(/\/$/, '') + path };
    this.stream = new StreamCaller({ ...address, secret, parties, now: () => performance.now(), sendsAtOnce: true });
    this.opened = this.stream.open();
    await Promise.race([this.opened, sleep(streamWaitMs, undefined, { ref: false })]);
  }

  private async callWithoutStream(body: Uint8Array, lane: Lane): Promise<Buffer> {
    const { stream } = this;
    if (stream === undefined || this.isClosed) throw this.failure('the connection was closed');
    if (this.absence !== undefined) throw this.absence;
    if (stream.isReady) return this.callOver(stream, body);
    const caller = this.lanes.getOrInsertComputed(lane, () => this.options.postCaller(this.socketPath));
    const outcome = await caller.call(body).catch((cause: Error) => ({ kind: 'failed', cause }) as const);
    if (outcome.kind === 'absent')
      throw (this.absence = new LeaderTakesNoPartError(
        `the leader at ${this.options.url} runs without acrossInstances`,
      ));
    if (outcome.kind === 'failed') return this.recover(stream, body, outcome.cause);
    if (outcome.head !== 'ok') throw this.failure(outcome.body.toString());
    return outcome.body;
  }

  /** Retries a failed POST request over the persistent connection, if that connection opens. */
  private async recover(stream: StreamCaller, body: Uint8Array, cause: Error): Promise<Buffer> {
    const rejection = await this.opened;
    if (stream.isReady) return this.callOver(stream, body);
    if (rejection === undefined && !this.isClosed) this.options.onBroken();
    throw this.failure(`${cause.message}, and no stream is open (${rejection?.why ?? 'the stream has ended'})`);
  }

  private callOver(stream: StreamCaller, body: Uint8Array): Promise<Buffer> {
    return new Promise((resolve, reject) =>
      stream.call('', body, {
        answered: (head, bytes) => (head === 'ok' ? resolve(bytes) : reject(this.failure(bytes.toString()))),
        failed: ({ message }) => reject(this.failure(message)),
      }),
    );
  }

  private failure(why: string): Error {
    return new Error(`a call to the leader at ${this.options.url} failed: ${why}`);
  }
}
