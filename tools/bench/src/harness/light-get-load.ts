import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { cpuMicrosOf } from './cpu-time.js';
import type { LoadOptions } from './http-load.js';

export interface GetLoadOptions extends LoadOptions {
  /** Requests in flight on each connection. Default: 1. */
  readonly pipelining?: number;
  /** A connection waits for this before it sends requests. */
  readonly beforeRequest?: (() => Promise<unknown>) | undefined;
  /** Returns the path of the next requests. Default: the path of `url`. */
  readonly nextPath?: () => string;
}

export interface GetRound {
  readonly responses: number;
  /** Responses whose `Cache-Status` or `X-Cache` reports a hit. */
  readonly hits: number;
  readonly requestsPerSecond: number;
  readonly cpuMicrosPerRequest: number;
}

interface Tally {
  responses: number;
  hits: number;
}

interface Requests extends Pick<GetLoadOptions, 'beforeRequest'> {
  readonly request: () => Buffer;
  readonly pipelining: number;
  readonly tally: Tally;
}

/**
 * Requests one URL over keep-alive connections. Unlike `loadGet`, it supports rounds shorter than a second, and it
 * parses only the head of a response, which leaves more CPU time to a server on the same cores.
 * Rejects if a response has a status other than 200, or no `Content-Length`.
 */
export async function lightGetLoad(options: GetLoadOptions): Promise<GetRound> {
  const { url, pid, connections, seconds, pipelining = 1, headers, beforeRequest, nextPath } = options;
  const { host, hostname, port, pathname } = new URL(url);
  const headerLines = Object.entries({ host, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
  const requestFor = (path: string): Buffer => Buffer.from(`GET ${path} HTTP/1.1\r\n${headerLines.join('')}\r\n`);
  const fixed = requestFor(pathname);
  const request = (): Buffer => (nextPath === undefined ? fixed : requestFor(nextPath()));
  const sockets = Array.from({ length: connections }, () =>
    connect({ host: hostname, port: Number(port), noDelay: true }),
  );
  try {
    await Promise.all(sockets.map((socket) => once(socket, 'connect')));
    const tally: Tally = { responses: 0, hits: 0 };
    const cpuBefore = cpuMicrosOf(pid);
    const startedAtMs = performance.now();
    const endsAtMs = startedAtMs + seconds * 1000;
    await Promise.all(
      sockets.map((socket) => requestUntil(endsAtMs, socket, { request, pipelining, beforeRequest, tally })),
    );
    return {
      ...tally,
      requestsPerSecond: (tally.responses * 1000) / (performance.now() - startedAtMs),
      cpuMicrosPerRequest: (cpuMicrosOf(pid) - cpuBefore) / tally.responses,
    };
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

function requestUntil(
  endsAtMs: number,
  socket: Socket,
  { request, pipelining, beforeRequest, tally }: Requests,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let received: Buffer = Buffer.alloc(0);
    let inFlight = 0;
    const refill = (): void => {
      if (inFlight === pipelining) return;
      const requests = Buffer.concat(Array<Buffer>(pipelining - inFlight).fill(request()));
      inFlight = pipelining;
      if (beforeRequest === undefined) socket.write(requests);
      else beforeRequest().then(() => socket.write(requests), reject);
    };
    socket.on('data', (bytes: Buffer) => {
      received = received.length === 0 ? bytes : Buffer.concat([received, bytes]);
      for (let headEnd = received.indexOf('\r\n\r\n'); headEnd !== -1; headEnd = received.indexOf('\r\n\r\n')) {
        const head = received.toString('latin1', 0, headEnd);
        const [, length] = /\r\ncontent-length: (\d+)/i.exec(head) ?? [];
        if (!head.startsWith('HTTP/1.1 200 ') || length === undefined)
          return reject(new Error(`Expected status 200 and a Content-Length, but received:\n${head}`));
        const end = headEnd + 4 + Number(length);
        if (received.length < end) break;
        received = received.subarray(end);
        inFlight -= 1;
        tally.responses += 1;
        if (/\r\n(cache-status: [^\r]*;|x-cache:) hit/i.test(head)) tally.hits += 1;
      }
      if (performance.now() < endsAtMs) refill();
      else if (inFlight === 0) resolve();
    });
    socket.on('error', reject);
    socket.on('close', () => reject(new Error('The server closed the connection.')));
    refill();
  });
}
