import { connect, type Socket } from 'node:net';

/** The result of a price request. It is undefined if the status was not 200 or the connection broke. */
export type PriceResponse = { readonly price: number; readonly isHit: boolean } | undefined;

/**
 * Sends pipelined requests on one raw connection, because an HTTP client would cost more than the cache hit itself.
 * Each response of the price service has a `Content-Length`, or no body.
 */
export class PriceConnection {
  private socket: Socket | undefined;
  private readonly waiting: ((response: PriceResponse) => void)[] = [];
  private unsent = '';

  constructor(readonly port: number) {}

  request(method: 'GET' | 'PUT', path: string): Promise<PriceResponse> {
    if (this.unsent === '') queueMicrotask(() => this.send());
    this.unsent += `${method} ${path} HTTP/1.1\r\nHost: toys\r\n\r\n`;
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  close(): void {
    this.socket?.destroy();
  }

  private send(): void {
    (this.socket ??= this.open()).write(this.unsent, 'latin1');
    this.unsent = '';
  }

  private open(): Socket {
    const socket = connect({ port: this.port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1');
    let rest = '';
    socket.on('data', (text: string) => {
      rest += text;
      for (let length = responseLength(rest); length <= rest.length; length = responseLength(rest)) {
        this.waiting.shift()?.(parse(rest.slice(0, length)));
        rest = rest.slice(length);
      }
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.socket = undefined;
      this.unsent = '';
      for (const onResponse of this.waiting.splice(0)) onResponse(undefined);
    });
    return socket;
  }
}

/** Returns the length of the first response in `text`, or `Infinity` if its headers are incomplete. */
function responseLength(text: string): number {
  const separator = '\r\n\r\n';
  const headersEnd = text.indexOf(separator);
  if (headersEnd < 0) return Infinity;
  const bodyLength = /\r\ncontent-length: *(\d+)/i.exec(text.slice(0, headersEnd))?.[1] ?? 0;
  return headersEnd + separator.length + Number(bodyLength);
}

function parse(response: string): PriceResponse {
  if (!response.startsWith('HTTP/1.1 200')) return undefined;
  const price = Number(response.slice(response.lastIndexOf(':') + 1, -1));
  if (!Number.isInteger(price)) throw new Error(`There is no price in this response: ${response}`);
  return { price, isHit: response.includes('; hit') };
}
