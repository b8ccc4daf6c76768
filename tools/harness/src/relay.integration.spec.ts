import { afterEach, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { Relay, type RelayOptions } from './relay.js';
import { until } from './until.js';

const cleanups: (() => unknown)[] = [];
afterEach(() => cleanups.splice(0).forEach((cleanup) => cleanup()));

async function relayToEcho(options?: RelayOptions): Promise<Relay> {
  const echo = createServer((peer) => peer.on('error', () => peer.destroy()).pipe(peer));
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  const relay = await Relay.to((echo.address() as AddressInfo).port, options);
  cleanups.push(
    () => relay.close(),
    () => echo.close(),
  );
  return relay;
}

function clientOf({ port }: Relay) {
  const socket = connect(port, '127.0.0.1').on('error', () => socket.destroy());
  let received = '';
  socket.on('data', (bytes) => (received += String(bytes)));
  const roundTrip = async (text: string): Promise<number> => {
    const startedAt = performance.now();
    socket.write(text);
    await until(() => received.endsWith(text));
    return performance.now() - startedAt;
  };
  return { socket, roundTrip, received: () => received };
}

describe('a relay', () => {
  it.each<[string, RelayOptions]>([
    ['a round trip', { roundTripMs: () => 200 }],
    ['a handshake and a round trip', { roundTripMs: () => 100, delaysHandshake: true }],
  ])('delays a new connection by %s', async (_, options) => {
    expect(await clientOf(await relayToEcho(options)).roundTrip('a')).toBeGreaterThan(190);
  });

  it('keeps the order of bytes when its delay falls', async () => {
    const relay = await relayToEcho({ roundTripMs: () => 200 });
    const client = clientOf(relay);
    client.socket.write('a');
    await until(() => relay.connections[0]?.caller.bytesRead === 1);

    relay.roundTripMs = () => 0;
    await client.roundTrip('b');

    expect(client.received()).toBe('ab');
  });

  it('limits the bandwidth', async () => {
    const client = clientOf(await relayToEcho({ bytesPerSecond: 1_000_000 }));

    expect(await client.roundTrip('a'.repeat(400_000))).toBeGreaterThan(300);
  });

  it('holds back the bytes of the partitioned connections until it heals', async () => {
    const relay = await relayToEcho();
    const held = clientOf(relay);
    await held.roundTrip('a');
    const [first] = relay.connections;

    relay.partition((connection) => connection === first);
    held.socket.write('b');
    await clientOf(relay).roundTrip('c');

    expect(held.received()).toBe('a');
    relay.heal();
    await until(() => held.received() === 'ab');
  });

  it('breaks open and new connections while it is cut', async () => {
    const relay = await relayToEcho();
    const open = clientOf(relay);
    await open.roundTrip('a');

    relay.cut();
    const later = clientOf(relay);

    await until(() => open.socket.closed && later.socket.closed && relay.connections.length === 0);
    relay.isCut = false;
    await clientOf(relay).roundTrip('b');
  });
});
