import { STATUS_CODES } from 'node:http';
import type { HttpService } from '@nestjs/axios';
import {
  AxiosTransport,
  type AxiosTransportOptions,
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportAnswer,
  type TransportCall,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import {
  AxiosError,
  AxiosHeaders,
  type AxiosRequestConfig,
  type AxiosResponse,
  getAdapter,
  type InternalAxiosRequestConfig,
} from 'axios';
import { StreamTransport, type StreamTransportOptions } from './stream-transport.js';

interface ReadStreamOptions extends AxiosTransportOptions, Pick<StreamTransportOptions, 'self' | 'deriveKey'> {
  /** Selects the GET requests to send on the stream. */
  readonly pathPrefix: string;
}

const httpAdapter = getAdapter('http');
/** A read uses HTTP if it has one of these settings, from an interceptor or from the application's defaults. */
const httpOnly = ['params', 'timeout', 'baseURL', 'auth', 'socketPath', 'lookup', 'cancelToken'] as const;
/** `AxiosTransport` has its own values for these settings. A read uses HTTP if an interceptor has changed one. */
const overridable = [
  'url',
  'method',
  'data',
  'proxy',
  'signal',
  'httpAgent',
  'httpsAgent',
  'responseType',
  'validateStatus',
  'maxContentLength',
  'decompress',
] as const;
const transportErrors = [CallAbortedError, ConnectionFailedError, DeadlineExceededError, UnexpectedAnswerError];

const notStreamed: TransportAnswer = { status: 0, headers: {}, body: Buffer.alloc(0) };
/** The adapter falls back by itself, because a second request through `HttpService` would run the interceptors again. */
const noFallback: HttpTransport = { request: async () => notStreamed, close: async () => undefined };

/**
 * Sends all calls through `HttpService`, and gives small reads an axios adapter that uses a stream. They do not share
 * the stream of the orders, because a read that times out can close it.
 */
export class ReadStream implements HttpTransport {
  private readonly stream: StreamTransport;
  private readonly http: AxiosTransport;
  private readonly origin: string;

  constructor(
    private readonly httpService: HttpService,
    private readonly options: ReadStreamOptions,
  ) {
    this.stream = new StreamTransport({ ...options, takes: () => true, http: noFallback });
    this.http = new AxiosTransport(httpService, { ...options, onStale: () => this.stream.closeIfIdle() });
    this.origin = new URL(options.baseUrl).origin;
  }

  request(call: TransportCall): Promise<TransportAnswer> {
    const isRead = call.method === 'GET' && call.path.startsWith(this.options.pathPrefix) && call.isRepeat !== true;
    // An adapter that the application has chosen replaces axios's list of built-in ones, and must see every call.
    const hasOwnAdapter = !Array.isArray(this.httpService.axiosRef.defaults.adapter);
    return isRead && !hasOwnAdapter && this.stream.isReady ? this.read(call) : this.http.request(call);
  }

  async close(): Promise<void> {
    await Promise.all([this.stream.close(), this.http.close()]);
  }

  /** Only the fallback adds the signature and the settings for HTTP, which cost a fifth of a read's throughput. */
  private async read(call: TransportCall): Promise<TransportAnswer> {
    const deadline = performance.now() + call.deadlineMs;
    const original: AxiosRequestConfig = {
      method: 'get',
      url: this.origin + call.path,
      headers: call.headers,
      proxy: false,
      transformRequest: [],
      transformResponse: [],
      adapter: (config) =>
        this.send({ ...call, deadlineMs: deadline - performance.now() }, config, original).then(
          ({ status, headers, body: data }) =>
            ({ status, statusText: STATUS_CODES[status], headers, data, config }) as AxiosResponse,
          (error: Error) => Promise.reject(AxiosError.from(error, undefined, config)),
        ),
    };
    try {
      const { status, headers, data } = await this.httpService.axiosRef.request<Buffer>(original);
      return { status, headers: headers as TransportAnswer['headers'], body: data };
    } catch (error) {
      const { cause } = Object(error) as Error;
      if (cause instanceof DeadlineExceededError) this.http.closeIdleConnections();
      if (transportErrors.some((type) => cause instanceof type)) throw cause;
      throw new ConnectionFailedError({ ...call, receiver: this.options.receiver }, { definite: false, cause: error });
    }
  }

  /** @param original - The request before the interceptors have run. */
  private async send(
    call: TransportCall,
    config: InternalAxiosRequestConfig,
    original: AxiosRequestConfig,
  ): Promise<TransportAnswer> {
    const deadline = performance.now() + call.deadlineMs;
    const { defaults } = this.httpService.axiosRef;
    const headers: Record<string, string> = {};
    for (const [name, value] of Object.entries(config.headers.toJSON(true)))
      headers[name.toLowerCase()] = String(value);
    const changed = overridable.filter((name) => config[name] !== (original[name] ?? defaults[name]));
    const needsHttp = changed.length > 0 || httpOnly.some((name) => config[name]);
    const response = needsHttp ? notStreamed : await this.stream.request({ ...call, headers });
    if (response !== notStreamed) return response;
    const overrides = Object.fromEntries(changed.map((name) => [name, config[name]]));
    return this.http.requestWith({ ...call, headers, deadlineMs: deadline - performance.now() }, (own) =>
      httpAdapter({ ...config, ...own, ...overrides, headers: AxiosHeaders.from(own.headers as AxiosHeaders) }),
    );
  }
}
