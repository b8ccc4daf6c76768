import { describe, expect, it } from '@jest/globals';
import { PlaceOrderBody } from '@toystore/contracts';
import { createJsonLogger } from '../log/json-logger.js';
import { ProblemError } from '../problem/problem-error.js';
import { CollectingSink } from '../testing/collecting-sink.js';
import { serveStreamedCalls, type StreamedRoutes } from './streamed-calls.js';

const routes: StreamedRoutes = {
  'POST /orders': async ({ message, headers, reply }) => {
    const { name } = message(PlaceOrderBody);
    if (name === 'none') throw new ProblemError('unavailable', 'Not now.', { retryAfterMs: 1500 });
    if (name === 'bug') throw new Error('a secret detail');
    reply.headers({ 'x-key': headers['idempotency-key'] ?? '' });
    return { order_number: 7 };
  },
};

/** Resolves with the status, headers and body of the response, and the lines that were logged. */
async function call(path: string, body: unknown) {
  const sink = new CollectingSink();
  const logger = createJsonLogger({ level: 'debug', worker: 'order-1', sink });
  const head = JSON.stringify(['POST', path, { 'idempotency-key': 'k' }]);
  const response = await new Promise<[string, Buffer]>((resolve) =>
    serveStreamedCalls(routes, { logger })({
      head,
      body: Buffer.from(JSON.stringify(body)),
      answer: (responseHead, text) => resolve([responseHead, Buffer.from(text ?? [])]),
    }),
  );
  const [status, headers] = JSON.parse(response[0]) as [number, Record<string, string>];
  return { status, headers, body: response[1].toString(), lines: JSON.stringify(sink) };
}

describe('service-to-service calls that arrive over a persistent connection instead of as HTTP requests', () => {
  it('get the status, headers and body from the route’s handler, and are logged like HTTP requests', async () => {
    const { status, headers, body, lines } = await call('/orders', { name: 'tux', quantity: 1 });

    expect([status, headers['x-key'], body]).toEqual([200, 'k', '{"order_number":7}']);
    expect(lines).toMatch(/POST.*\/orders.*200/);
  });

  it.each([
    ['none', 503, 'Not now.'],
    ['bug', 500, 'The server failed. Its log has the details.'],
    ['', 400, undefined],
  ])(
    'fail with a problem+json response as over HTTP: the product name %j gets status %i',
    async (name, status, detail) => {
      const response = await call('/orders', { name, quantity: 1 });

      expect(response.status).toBe(status);
      expect(response.headers['content-type']).toBe('application/problem+json');
      expect(response.headers['retry-after']).toBe(status === 503 ? '2' : undefined);
      if (detail !== undefined)
        expect(JSON.parse(response.body)).toMatchObject({ status, detail, instance: '/orders' });
    },
  );

  it('get status 0, meaning unsupported, when their route is not served over such connections', async () => {
    expect((await call('/elsewhere', {})).status).toBe(0);
  });
});
