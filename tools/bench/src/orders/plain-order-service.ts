import { fastify } from 'fastify';
import { DatabaseError, Pool } from 'pg';

/**
 * The baseline for orders: a conventional service with bare Fastify, `pg` and PostgreSQL. One statement updates the
 * stock, the order and the idempotency key, so it needs one round trip and locks the toy's row as briefly as possible.
 * Prints its port and runs until stopped.
 */
const pool = new Pool({ connectionString: process.env['DATABASE_URL'], max: 16, idleTimeoutMillis: 0 });
await pool.query(`
  CREATE TABLE toys (name text PRIMARY KEY, stock bigint NOT NULL CHECK (stock >= 0));
  CREATE TABLE orders (
    number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    key text NOT NULL UNIQUE,
    name text NOT NULL,
    quantity integer NOT NULL
  );
`);
await pool.query('INSERT INTO toys SELECT name, 100000000 FROM unnest($1::text[]) AS name', [
  process.env['TOYS']?.split(','),
]);

interface Order {
  readonly name: string;
  readonly quantity: number;
}

type Outcome = { readonly number: number } | { readonly status: number; readonly title: string };

const placeOrder = {
  name: 'place-order',
  text: `
    WITH sold AS (UPDATE toys SET stock = stock - $3 WHERE name = $2 AND stock >= $3 RETURNING name)
    INSERT INTO orders (key, name, quantity) SELECT $1, name, $3 FROM sold RETURNING number::int`,
};

async function place(key: string, { name, quantity }: Order): Promise<Outcome> {
  try {
    const { rows } = await pool.query<{ number: number }>({ ...placeOrder, values: [key, name, quantity] });
    if (rows[0] !== undefined) return rows[0];
  } catch (error) {
    // A duplicate idempotency key means a retry. The statement was rolled back, so return the original result.
    if (!(error instanceof DatabaseError && error.constraint === 'orders_key_key')) throw error;
  }
  return recorded(key, { name, quantity });
}

/** Returns the outcome of an order that this request did not place: it was placed earlier, or it is rejected. */
async function recorded(key: string, { name, quantity }: Order): Promise<Outcome> {
  const { rows } = await pool.query<Order & { number: number }>(
    'SELECT number::int, name, quantity FROM orders WHERE key = $1',
    [key],
  );
  const [order] = rows;
  if (order?.name === name && order.quantity === quantity) return order;
  if (order !== undefined) return { status: 422, title: 'The key belongs to another order' };
  const known = await pool.query('SELECT FROM toys WHERE name = $1', [name]);
  return known.rowCount === 0
    ? { status: 404, title: 'There is no such product' }
    : { status: 400, title: 'There are not enough of them' };
}

const server = fastify({ logger: false });
server.post<{ Body: Order; Headers: { 'idempotency-key': string } }>(
  '/orders',
  {
    schema: {
      headers: {
        type: 'object',
        required: ['idempotency-key'],
        properties: { 'idempotency-key': { type: 'string', minLength: 1, maxLength: 255 } },
      },
      body: {
        type: 'object',
        required: ['name', 'quantity'],
        additionalProperties: false,
        properties: {
          name: { type: 'string', minLength: 1, maxLength: 200 },
          quantity: { type: 'integer', minimum: 1, maximum: 100_000 },
        },
      },
    },
  },
  async (request, reply) => {
    const outcome = await place(request.headers['idempotency-key'], request.body);
    if ('number' in outcome) return { data: { order_number: outcome.number } };
    return reply.code(outcome.status).type('application/problem+json').send(outcome);
  },
);
const address = await server.listen({ host: '127.0.0.1', port: 0 });
process.stdout.write(`${new URL(address).port}\n`);
process.on('disconnect', () => process.exit(0));
