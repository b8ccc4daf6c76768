import { fastify } from 'fastify';

/** A baseline server: a bare Fastify route with a fixed response. Prints its port and runs until stopped. */
const server = fastify({ logger: false });
server.post('/orders', () => ({ data: { order_number: 0 } }));
const address = await server.listen({ host: '127.0.0.1', port: 0 });
process.stdout.write(`${new URL(address).port}\n`);
process.on('disconnect', () => process.exit(0));
