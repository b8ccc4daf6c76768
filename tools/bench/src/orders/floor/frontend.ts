import { createServer, type ServerResponse } from 'node:http';
import { setting } from '../../harness/settings.js';
import { connectChannel, listen } from './channel.js';
import type { Invalidate, Invalidated, Order, Placed, Subscribe } from './messages.js';

const leader = await connectChannel<Placed, Order>(setting('LEADER_URL'));
const catalog = await connectChannel<Subscribe | Invalidate, Subscribe | Invalidated>(setting('CATALOG_URL'));
const responses = new Map<string, ServerResponse>();

const server = createServer((request, response) => {
  let body = '';
  request.on('data', (chunk: Buffer) => (body += chunk.toString()));
  request.on('end', () => {
    const { name, quantity } = JSON.parse(body) as Omit<Order, 'key'>;
    const key = request.headers['idempotency-key'] as string;
    responses.set(key, response);
    leader.send({ key, name, quantity });
  });
});

leader.onMessage(({ key, number }) => {
  const body = JSON.stringify({ data: { order_number: number } });
  responses.get(key)?.writeHead(200, { 'content-type': 'application/json', 'content-length': body.length }).end(body);
  responses.delete(key);
});

// The frontend accepts orders only after the catalog has confirmed that it knows where to send invalidations.
catalog.onMessage(({ kind }) => (kind === 'subscribe' ? listen(server) : catalog.send({ kind: 'invalidated' })));
catalog.send({ kind: 'subscribe' });
