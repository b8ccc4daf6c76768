import type { HttpTransport, TransportAnswer, TransportCall } from '@toystore/contracts';
import {
  type AxiosAdapter,
  AxiosError,
  type AxiosRequestConfig,
  type AxiosResponse,
  getAdapter,
  type InternalAxiosRequestConfig,
} from 'axios';
import { STATUS_CODES } from 'node:http';
import { StreamTransport, type StreamTransportOptions } from './stream-transport.js';

const httpAdapter = getAdapter('http');
/** The settings that only axios's HTTP adapter implements. A read uses HTTP if an interceptor has changed one. */
const httpSettings = [
  'url',
  'baseURL',
  'params',
  'data',
  'auth',
  'proxy',
  'socketPath',
  'lookup',
  'httpAgent',
  'httpsAgent',
  'cancelToken',
  'signal',
  'responseType',
  'validateStatus',
  'maxContentLength',
  'decompress',
] as const;

const notStreamed: TransportAnswer = { status: 0, headers: {}, body: Buffer.alloc(0) };
/** The adapter falls back by itself, because a second request through `HttpService` would run the interceptors again. */
const noFallback: HttpTransport = { request: async () => notStreamed, close: async () => undefined };

/**
 * Provides an axios adapter that sends small reads on a stream. They do not share the stream of the orders, because a
 * read that times out can close it.
 */
export class ReadStream {
  private readonly stream: StreamTransport;

  /** @param pathPrefix - Selects the GET requests to send on the stream. */
  constructor(
    private readonly pathPrefix: string,
    peer: Pick<StreamTransportOptions, 'baseUrl' | 'receiver' | 'self' | 'deriveKey'>,
  ) {
    this.stream = new StreamTransport({ ...peer, takes: () => true, http: noFallback });
  }

  adapterFor({ method, path, isRepeat }: TransportCall, original: AxiosRequestConfig): AxiosAdapter | undefined {
    if (method !== 'GET' || !path.startsWith(this.pathPrefix) || isRepeat === true || !this.stream.isReady)
      return undefined;
    return (config) => {
      const needsHttp =
        Boolean(config.timeout) ||
        config.method !== 'get' ||
        httpSettings.some((name) => config[name] !== original[name]);
      return needsHttp ? httpAdapter(config) : this.send(path, config);
    };
  }

  closeIfIdle(): void {
    this.stream.closeIfIdle();
  }

  close(): Promise<void> {
    return this.stream.close();
  }

  private async send(path: string, config: InternalAxiosRequestConfig): Promise<AxiosResponse> {
    const headers: Record<string, string> = {};
    for (const [name, value] of Object.entries(config.headers.toJSON(true)))
      headers[name.toLowerCase()] = String(value);
    // The signal enforces the deadline.
    const call = { method: 'GET', path, headers, deadlineMs: Infinity, signal: config.signal as AbortSignal } as const;
    const response = await this.stream.request(call).catch((error: Error) => {
      throw AxiosError.from(error.cause ?? error, 'ECONNRESET', config);
    });
    if (response === notStreamed) return httpAdapter(config);
    const { status, body: data } = response;
    return {
      status,
      statusText: STATUS_CODES[status] ?? '',
      headers: response.headers as AxiosResponse['headers'],
      data,
      config,
    };
  }
}
