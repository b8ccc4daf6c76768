import { once } from 'node:events';
import { Agent, request, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';

export interface Visit {
  readonly method: 'GET' | 'HEAD';
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The value of `If-None-Match`, in which `$tag` stands for the ETag of the browser's copy. It needs such a copy. */
  readonly condition: string | undefined;
}

export interface Page {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  /** True if the server responded with 304. The other properties are then those of the browser's updated copy. */
  readonly isRevalidated: boolean;
}

/** An HTTP client that stores responses and revalidates them, so that a wrong 304 shows as a wrong body. */
export class Browser {
  private readonly agent = new Agent({ keepAlive: true });
  private readonly copies = new Map<string, Page>();

  constructor(private readonly origin: string) {}

  async visit({ method, path, headers, condition }: Visit): Promise<Page> {
    const id = JSON.stringify([method, path, headers]);
    const copy = this.copies.get(id);
    const conditional = copy && condition && { 'if-none-match': condition.replace('$tag', copy.headers.etag ?? '""') };
    const sent = request(`${this.origin}/${path}`, {
      method,
      agent: this.agent,
      headers: { ...headers, ...conditional },
    });
    const [response] = (await once(sent.end(), 'response')) as [IncomingMessage];
    const body = (await buffer(response)).toString('latin1');
    const page = { status: response.statusCode ?? 0, headers: response.headers, body, isRevalidated: false };
    if (page.status !== 304 || copy === undefined) {
      this.copies.set(id, page);
      return page;
    }
    // A 304 updates the copy's headers, except for its length (RFC 9111 §3.2).
    const { 'content-length': _length, ...updates } = page.headers;
    return { ...copy, headers: { ...copy.headers, ...updates }, isRevalidated: true };
  }

  close(): void {
    this.agent.destroy();
  }
}
