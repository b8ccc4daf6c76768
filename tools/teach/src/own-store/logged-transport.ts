import { request, type IncomingMessage } from 'node:http';
import type { HttpTransport, TransportResponse, TransportCall } from '@toystore/contracts';

const responseBytesMax = 1_000_000;
const shownCharactersMax = 200;

/**
 * Sends each request on a new connection, and logs it with its response. Header names are capitalized, because a
 * hand-written server may look for `Content-Length` in that spelling.
 */
export class LoggedTransport implements HttpTransport {
  constructor(
    private readonly url: string,
    private readonly log: (line: string) => void,
  ) {}

  async request(call: TransportCall): Promise<TransportResponse> {
    const sent = [call.method, call.path, call.body].join(' ').trim();
    const signal = AbortSignal.timeout(Math.ceil(call.deadlineMs));
    try {
      const response = await this.exchange(call, signal);
      this.log(
        `${sent} -> ${response.status} ${String(response.body).replaceAll(/\s+/g, ' ').slice(0, shownCharactersMax)}`,
      );
      return response;
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      this.log(`${sent} -> ${signal.aborted ? `no complete response within ${call.deadlineMs} ms` : message || code}`);
      throw error;
    }
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  private async exchange(
    { method, path, headers = {}, body }: TransportCall,
    signal: AbortSignal,
  ): Promise<TransportResponse> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const outgoing = request(this.url, { method, path, agent: false, signal }, resolve).on('error', reject);
      for (const [name, value] of Object.entries(headers))
        outgoing.setHeader(
          name.replaceAll(/\b[a-z]/g, (letter) => letter.toUpperCase()),
          value,
        );
      outgoing.end(body);
    });
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      if ((bytes += chunk.length) > responseBytesMax) throw new Error(`more than ${responseBytesMax} bytes`);
      chunks.push(chunk);
    }
    return { status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(chunks) };
  }
}
