import { setTimeout as sleep } from 'node:timers/promises';

import type { LeaderGroups } from '@quorumkit/leader';

import { LeaderTakesNoPartError } from '../instances/instance-group.js';
import { OutgoingStream, type OutgoingStreamOptions } from './outgoing-stream.js';

type PostCaller = ReturnType<LeaderGroups['memberStreams']['callerOf']>;

/**
 * The two kinds of call to the leader. Each has its own connections, so that heartbeats and polls (`lease`) never queue
 * behind the writes that wait for them.
 */
export type Lane = 'lease' | 'writes';

/** How many ms calls wait for the HTTP upgrade before they use POST. A proxy may never respond to an upgrade. */
const streamWaitMs = 250;

export interface LeaderConnectionOptions extends Omit<OutgoingStreamOptions, 'socketPath'> {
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
  private stream: OutgoingStream | undefined;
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
  call(body: Uint8Array, lane: Lane, onResponse: (body: Buffer) => void, failed: (error: Error) => void): void {
    if (this.stream?.isReady === true) this.stream.call(body, onResponse, failed);
    else this.prepared.then(() => this.callWithoutStream(body, lane)).then(onResponse, failed);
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
    this.stream = new OutgoingStream({ url, path, secret, parties, socketPath });
    await Promise.race([this.stream.opened, sleep(streamWaitMs, undefined, { ref: false })]);
  }

  private async callWithoutStream(body: Uint8Array, lane: Lane): Promise<Buffer> {
    const { stream } = this;
    if (stream === undefined || this.isClosed) throw this.failure('the connection was closed');
    if (this.absence !== undefined) throw this.absence;
    if (stream.isReady) return callOver(stream, body);
    const caller = this.callerOf(lane);
    const outcome = await caller.call(body).catch((cause: Error) => ({ kind: 'failed', cause }) as const);
    if (outcome.kind === 'absent') throw this.recordLeaderWithoutCache();
    if (outcome.kind === 'failed') return this.recover(stream, body, outcome.cause);
    if (outcome.head !== 'ok') throw this.failure(outcome.body.toString());
    return outcome.body;
  }

  /** Retries a failed POST request over the persistent connection, if that connection opens. */
  private async recover(stream: OutgoingStream, body: Uint8Array, cause: Error): Promise<Buffer> {
    const rejection = await stream.opened;
    if (stream.isReady) return callOver(stream, body);
    if (rejection === undefined && !this.isClosed) this.options.onBroken();
    throw this.failure(`${cause.message}, and no stream is open (${rejection?.why ?? 'the stream has ended'})`);
  }

  private callerOf(lane: Lane): PostCaller {
    const caller = this.lanes.get(lane) ?? this.options.postCaller(this.socketPath);
    this.lanes.set(lane, caller);
    return caller;
  }

  private recordLeaderWithoutCache(): LeaderTakesNoPartError {
    return (this.absence = new LeaderTakesNoPartError(
      `the leader at ${this.options.url} runs without acrossInstances`,
    ));
  }

  private failure(why: string): Error {
    return new Error(`a call to the leader at ${this.options.url} failed: ${why}`);
  }
}

function callOver(stream: OutgoingStream, body: Uint8Array): Promise<Buffer> {
  return new Promise((resolve, reject) => stream.call(body, resolve, reject));
}
