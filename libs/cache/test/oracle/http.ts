import { Agent, request, type RequestOptions } from 'node:http';

export interface Reply {
  readonly status: number | undefined;
  readonly body: string;
}

const agent = new Agent({ keepAlive: true });

/** Unlike `fetch`, this adds no header such as `Accept`, so a request can have no header in its key. */
export function send(options: RequestOptions): Promise<Reply> {
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', agent, ...options }, (response) => {
      let body = '';
      response.on('data', (chunk) => (body += chunk)).on('error', reject);
      response.on('end', () => resolve({ status: response.statusCode, body }));
    })
      .on('error', reject)
      .end();
  });
}
