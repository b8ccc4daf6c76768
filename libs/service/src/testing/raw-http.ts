import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** An HTTP response as it was received on the socket. */
export interface RawResponse {
  readonly status: number;
  /** The response headers, keyed by lower-case name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** All responses that were received on a connection, and whether the server closed it. */
export interface RawExchange {
  readonly responses: readonly RawResponse[];
  readonly isEnded: boolean;
}

const giveUpMs = 60_000;

/**
 * Sends raw bytes, and reads responses until `count` of them are complete or the server closes the connection. Set
 * `isHead` for HEAD requests, whose responses are complete after the headers.
 */
export async function exchangeRaw(
  port: number,
  bytes: string | Uint8Array,
  { count = 1, isHead = false }: { count?: number; isHead?: boolean } = {},
): Promise<RawExchange> {
  const socket = connect(port, '127.0.0.1');
  let received = Buffer.alloc(0);
  try {
    return await new Promise<RawExchange>((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new Error(`fewer than ${count} responses: ${received.toString('latin1')}`)),
        giveUpMs,
      );
      const finish = (isEnded: boolean): void => {
        clearTimeout(timer);
        resolve({ responses: parseResponses(received, isHead), isEnded });
      };
      socket.on('data', (chunk: Buffer) => {
        received = Buffer.concat([received, chunk]);
        if (parseResponses(received, isHead).length >= count) finish(false);
      });
      socket.on('end', () => finish(true));
      // The server may reset a connection instead of reading the remaining bytes. The responses received until then
      // still count.
      socket.on('error', () => finish(true));
      socket.write(bytes);
    });
  } finally {
    socket.destroy();
  }
}

/** Sends one request whose target and headers no HTTP client has normalized. */
export async function sendRaw(
  port: number,
  method: string,
  path: string,
  { headers = {}, body = '' }: { headers?: Record<string, string>; body?: string | Buffer } = {},
): Promise<RawResponse | undefined> {
  const length = body === '' ? {} : { 'content-length': Buffer.byteLength(body) };
  const fields = Object.entries({ host: 'x', ...length, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
  const head = `${method} ${path} HTTP/1.1\r\n${fields.join('')}\r\n`;
  const { responses } = await exchangeRaw(port, Buffer.concat([Buffer.from(head), Buffer.from(body)]));
  return responses[0];
}

export async function openSocket(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  return socket;
}

/** Returns the complete responses among the bytes of a connection. */
export function parseResponses(bytes: Buffer, isHead = false): RawResponse[] {
  const responses: RawResponse[] = [];
  let rest = bytes;
  for (;;) {
    const headEnd = rest.indexOf('\r\n\r\n');
    if (headEnd < 0) return responses;
    const [statusLine = '', ...lines] = rest.subarray(0, headEnd).toString('latin1').split('\r\n');
    const status = Number(statusLine.split(' ')[1]);
    const headers = Object.fromEntries(lines.map((line) => splitOnce(line, ': ')));
    const length =
      isHead || status < 200 || status === 204 || status === 304 ? 0 : Number(headers['content-length'] ?? 0);
    if (rest.length < headEnd + 4 + length) return responses;
    responses.push({ status, headers, body: rest.subarray(headEnd + 4, headEnd + 4 + length).toString('utf8') });
    rest = rest.subarray(headEnd + 4 + length);
  }
}

function splitOnce(line: string, separator: string): [string, string] {
  const offset = line.indexOf(separator);
  return offset < 0
    ? [line.toLowerCase(), '']
    : [line.slice(0, offset).toLowerCase(), line.slice(offset + separator.length)];
}
