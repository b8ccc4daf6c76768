import { STATUS_CODES } from 'node:http';
import type { HttpService } from '@nestjs/axios';
import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportResponse,
  type TransportCall,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { AxiosError, type AxiosRequestConfig, type AxiosResponse, type InternalAxiosRequestConfig } from 'axios';
import { AxiosTransport, type AxiosTransportOptions } from './axios-transport.js';
import { StreamTransport, type StreamTransportOptions } from './stream-transport.js';

interface ReadStreamOptions extends AxiosTransportOptions, Pick<StreamTransportOptions, 'self' | 'deriveKey'> {
  /** Selects the GET requests to send on the stream. */
  readonly pathPrefix: string;
}

/** A read uses HTTP if the application's defaults have one of these settings. */
const httpOnly = ['params', 'timeout', 'baseURL', 'auth', 'socketPath', 'lookup', 'cancelToken'] as const;
const transportErrors = [CallAbortedError, ConnectionFailedError, DeadlineExceededError, UnexpectedAnswerError];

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
    this.http = new AxiosTransport(httpService, { ...options, onStale: () => this.stream.closeIfIdle() });
    this.stream = new StreamTransport({ ...options, takes: () => true, http: this.http });
    this.origin = new URL(options.baseUrl).origin;
  }

  request(call: TransportCall): Promise<TransportResponse> {
    const isRead = call.method === 'GET' && call.path.startsWith(this.options.pathPrefix) && call.isRepeat !== true;
    return isRead && !this.needsHttp && this.stream.isReady ? this.read(call) : this.http.request(call);
  }

  close(): Promise<void> {
    return this.stream.close();
  }

  /** The application's interceptors, adapter and settings expect a real HTTP request, and may be added at any time. */
  private get needsHttp(): boolean {
    const { defaults, interceptors } = this.httpService.axiosRef;
    // An ejected interceptor can leave null in its place.
    const hasInterceptor =
      interceptors.request.handlers?.some(Boolean) || interceptors.response.handlers?.some(Boolean);
    // An adapter that the application has chosen replaces axios's list of built-in ones.
    return hasInterceptor || !Array.isArray(defaults.adapter) || httpOnly.some((name) => defaults[name]);
  }

  /** Omits the signature and the settings for HTTP, which cost a fifth of a read's throughput. */
  private async read(call: TransportCall): Promise<TransportResponse> {
    const request: AxiosRequestConfig = {
      method: 'get',
      url: this.origin + call.path,
      headers: call.headers,
      proxy: false,
      transformRequest: [],
      transformResponse: [],
      adapter: (config) =>
        this.send(call, config).then(
          ({ status, headers, body: data }) =>
            ({ status, statusText: STATUS_CODES[status], headers, data, config }) as AxiosResponse,
          (error: Error) => Promise.reject(AxiosError.from(error, undefined, config)),
        ),
    };
    try {
      const { status, headers, data } = await this.httpService.axiosRef.request<Buffer>(request);
      return { status, headers: headers as TransportResponse['headers'], body: data };
    } catch (error) {
      const { cause } = Object(error) as Error;
      if (cause instanceof DeadlineExceededError) this.http.closeIdleConnections();
      if (transportErrors.some((type) => cause instanceof type)) throw cause;
      throw new ConnectionFailedError({ ...call, receiver: this.options.receiver }, { definite: false, cause: error });
    }
  }

  /** Sends the call with the headers of `config`, which include the application's default headers. */
  private send(call: TransportCall, config: InternalAxiosRequestConfig): Promise<TransportResponse> {
    const headers: Record<string, string> = {};
    for (const [name, value] of Object.entries(config.headers.toJSON(true)))
      headers[name.toLowerCase()] = String(value);
    return this.stream.request({ ...call, headers });
  }
}
