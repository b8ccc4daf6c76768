import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';

import { Connection } from './connection.js';
import { nextTurn } from './next-turn.js';

/** The PostgreSQL protocol messages AuthenticationOk and ReadyForQuery, which complete a login. */
const greeting = Buffer.from('520000000800000000' + '5a0000000549', 'hex');

it('opens no other connection while a pooler keeps the place of one that has timed out', async () => {
  const sockets: Socket[] = [];
  const pooler = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.push(socket.once('data', () => socket.write(greeting)));
  });
  await once(pooler.listen(0, '127.0.0.1'), 'listening');
  const { port } = pooler.address() as AddressInfo;
  const connection = new Connection({ host: '127.0.0.1', port, user: 'app', ssl: false });
  const failure = (): Promise<unknown> => connection.run('select', 200).catch((error: Error) => error.message);

  for (let polls = 0; polls < 10; polls++) await failure();

  expect(await failure()).toMatch(/the server is slow: a query has been waiting for \d+ ms/);
  expect(sockets.length).toBeLessThanOrEqual(2);
  for (const socket of sockets.splice(0)) socket.destroy();
  while (sockets.length === 0) await failure().then(nextTurn);
  for (const socket of sockets) socket.destroy();
  pooler.close();
  await connection.close();
});

it.each([
  ['ssl=true', 'disable', true],
  ['ssl=require', 'disable', true],
  ['ssl=prefer', 'disable', true],
  ['ssl=no-verify', 'disable', true],
  ['sslmode=verify-full', 'disable', true],
  ['ssl=false', 'require', false],
  ['sslmode=disable', 'require', false],
  ['', 'require', true],
  ['', 'disable', false],
])('prefers the URL "?%s" to PGSSLMODE=%s and to the ssl option (TLS: %s)', async (query, PGSSLMODE, usesTls) => {
  const sslRequestCode = 80_877_103;
  const requested: boolean[] = [];
  const server = createServer((socket) =>
    socket.once('data', (first: Buffer) => {
      requested.push(first.readInt32BE(4) === sslRequestCode);
      socket.destroy();
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connectionString = `postgres://app@127.0.0.1:${(server.address() as AddressInfo).port}/shop?${query}`;
  const environment = jest.replaceProperty(process, 'env', { ...process.env, PGSSLMODE });

  for (const given of [connectionString, { connectionString, ssl: PGSSLMODE === 'require' }]) {
    const connection = new Connection(given);
    await connection.run('select', 60_000).catch(() => connection.close());
  }
  environment.restore();
  server.close();

  expect(requested).toEqual([usesTls, usesTls]);
});

describe.each([
  ['before the login', Buffer.alloc(0)],
  ['after the login', greeting],
])('a PostgreSQL connection whose server stops responding %s', (_, response) => {
  let server: Server;
  let socket: Socket;

  async function connect(): Promise<Connection> {
    server = createServer({ allowHalfOpen: true }, (accepted) => {
      socket = accepted.once('data', () => accepted.write(response));
      // A client that closes before it has read the response resets the connection.
      socket.on('error', () => undefined);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    return new Connection({ host: '127.0.0.1', port, user: 'app', ssl: false, connectionTimeoutMillis: 0 });
  }

  afterEach(() => {
    socket.destroy();
    server.close();
  });

  it('rejects a statement after a client-side timeout', async () => {
    const connection = await connect();
    const ended = once(server, 'connection').then(() => once(socket, 'end'));

    await expect(connection.run('select', 200)).rejects.toThrow('the server did not respond within 200 ms');

    await Promise.all([ended, connection.close()]);
  });

  it('can be closed while a statement is waiting for a response', async () => {
    const connection = await connect();
    const outcome = connection.run('select', 60_000).catch((error: unknown) => error);
    await once(server, 'connection');
    await once(socket, 'data');

    await connection.close();

    expect(await outcome).toMatchObject({ message: expect.stringContaining('Connection terminated') });
  });
});
