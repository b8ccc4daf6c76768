import { StreamCaller, type StreamCallerOptions, type StreamReply } from '@quorumkit/leader/internal';

export interface OutgoingStreamOptions extends Pick<StreamCallerOptions, 'path' | 'secret' | 'parties' | 'socketPath'> {
  readonly url: string;
}

/** A persistent connection (an HTTP upgrade) that carries calls to the leader. */
export class OutgoingStream {
  /** The outcome of the first attempt to open the stream: undefined on success, or else the reason for the failure. */
  readonly opened: ReturnType<StreamCaller['open']>;
  private readonly caller: StreamCaller;
  private readonly url: string;

  constructor({ url, path, ...options }: OutgoingStreamOptions) {
    const { origin, host, pathname } = new URL(url);
    this.url = url;
    this.caller = new StreamCaller({
      ...options,
      baseUrl: options.socketPath === undefined ? origin : `http://${host}`,
      path: pathname.replace(/\/$/, '') + path,
      now: () => performance.now(),
      sendsAtOnce: true,
    });
    this.opened = this.caller.open();
  }

  /**
   * Whether the stream can take a call. While it cannot, reading this property periodically triggers an attempt to
   * reopen the stream.
   */
  get isReady(): boolean {
    return this.caller.isReady;
  }

  /** Sends a call, which requires `isReady`. A response other than `ok` counts as a failure. */
  call(body: Uint8Array, onResponse: (body: Buffer) => void, failed: StreamReply['failed']): void {
    const fail = (why: string): void => failed(new Error(`a call to the instance at ${this.url} failed: ${why}`));
    this.caller.call('', body, {
      answered: (head, bytes) => (head === 'ok' ? onResponse(bytes) : fail(bytes.toString())),
      failed: ({ message }) => fail(message),
    });
  }

  close(): void {
    this.caller.close();
  }
}
