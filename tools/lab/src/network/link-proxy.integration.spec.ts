import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { freePort } from '@quorumkit/leader/testing';
import { until } from '@toystore/harness';
import { isPortFree } from '../topology/free-ports.js';
import type { LinkCondition } from './link-table.js';
import { LinkProxy } from './link-proxy.js';
import { TargetPort } from './target-port.js';

// The tests wait for conditions. This timeout only catches a broken proxy, so it allows for a slow machine.
jest.setTimeout(60_000);

const host = '127.0.0.1';
const healthy: LinkCondition = { refused: false, forwardHeld: false, backHeld: false };
const partitioned: LinkCondition = { ...healthy, forwardHeld: true, backHeld: true };

let echoServer: Server;
let atTarget: Socket[];
let target: TargetPort;
let proxy: LinkProxy;
const opened: Socket[] = [];

/** Starts an echo server on the given port, or on a free one. */
async function listen(port?: number): Promise<number> {
  echoServer = createServer({ allowHalfOpen: false }, (socket) => {
    atTarget.push(socket);
    socket.on('error', () => undefined).on('data', (bytes) => void socket.write(`<${bytes.toString()}>`));
  });
  await once(echoServer.listen({ port: port ?? (await freePort()), host }), 'listening');
  return (echoServer.address() as AddressInfo).port;
}

function stopTarget(): Promise<unknown> {
  for (const socket of atTarget) socket.destroy();
  return new Promise((resolve) => echoServer.close(resolve));
}

/** Opens a client connection to the proxy, and records everything that it receives. */
async function call(): Promise<{
  socket: Socket;
  got: () => string;
  ended: () => boolean;
  failed: () => string | undefined;
}> {
  const socket = connect({ port: proxy.link.port, host });
  opened.push(socket);
  let text = '';
  let code: string | undefined;
  socket
    .on('data', (bytes) => (text += bytes.toString()))
    .on('error', (error: NodeJS.ErrnoException) => (code = error.code));
  await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
  return { socket, got: () => text, ended: () => socket.readableEnded, failed: () => code };
}

/** Makes a round trip on a new connection, after which the proxy has read all earlier data of other connections. */
async function roundTrip(text = 'x'): Promise<Awaited<ReturnType<typeof call>>> {
  const caller = await call();
  caller.socket.write(text);
  await until(`'${text}' is answered`, () => caller.got().includes(`<${text}>`));
  return caller;
}

/** Makes several round trips that bypass the proxy. Afterwards, all earlier data has arrived unless it is held back. */
async function flushPendingIo(): Promise<void> {
  for (let turn = 0; turn < 5; turn += 1) {
    const socket = connect({ port: target.port, host });
    const echoed = once(socket, 'data');
    socket.write('!');
    await echoed;
    socket.destroy();
    await once(socket, 'close');
  }
}

const receivedAtTarget = (): number => atTarget.reduce((sum, socket) => sum + socket.bytesRead, 0);

async function refused(): Promise<boolean> {
  const { socket, failed } = await call();
  socket.destroy();
  return failed() === 'ECONNREFUSED';
}

beforeEach(async () => {
  atTarget = [];
  const targetPort = await listen();
  target = new TargetPort(targetPort);
  proxy = new LinkProxy(
    { from: 'a', to: 'b', port: await freePort(), targetPort },
    { target, onError: () => undefined },
  );
  target.watch();
  await until('the link is open', async () => !(await refused()));
  await until('the lab keeps nothing of that', () => proxy.connectionCount === 0);
});

afterEach(async () => {
  target.close();
  await proxy.close();
  for (const socket of opened.splice(0)) socket.destroy();
  await stopTarget();
});

describe('the fault-injecting TCP proxy without a fault', () => {
  it('forwards bytes in both directions', async () => {
    const caller = await roundTrip('hello');

    expect(caller.got()).toBe('<hello>');
  });

  it('forwards the end of a connection in both directions', async () => {
    const [first, second] = [await roundTrip('first'), await roundTrip('second')];

    first.socket.end();
    atTarget.at(-1)?.end();

    await until('both ends are closed', () => first.ended() && second.ended());
    await until('the lab keeps nothing', () => proxy.connectionCount === 0);
  });

  it('forwards a connection reset', async () => {
    const caller = await roundTrip();

    atTarget.at(-1)?.resetAndDestroy();

    await until('the caller is reset', () => caller.failed() === 'ECONNRESET');
  });

  it('refuses connections while the target is down, and accepts them when it is back', async () => {
    const { port } = echoServer.address() as AddressInfo;
    await stopTarget();

    await until('callers are refused', refused);
    expect(await isPortFree(proxy.link.port)).toBe(true);

    await listen(port);
    await until('callers are accepted', async () => !(await refused()));
    expect((await roundTrip('back')).got()).toBe('<back>');
  });
});

describe('the fault-injecting TCP proxy during a partition', () => {
  it('holds back the data of an open connection in both directions, and delivers it after healing', async () => {
    const caller = await roundTrip('before');
    const served = atTarget.at(-1);

    await proxy.apply(partitioned);
    caller.socket.write('after');
    served?.write('unasked');
    await flushPendingIo();
    expect([caller.got(), served?.bytesRead]).toEqual(['<before>', 'before'.length]);

    await proxy.apply(healthy);
    await until('everything has arrived', () => caller.got() === '<before>unasked<after>');
  });

  it('accepts a new connection and never responds, even when the target is down', async () => {
    await stopTarget();
    await until('callers are refused', refused);

    await proxy.apply(partitioned);
    const caller = await call();
    caller.socket.write('anyone?');

    await until('the lab holds it', () => proxy.connectionCount === 1);
    expect([caller.failed(), caller.ended(), caller.got()]).toEqual([undefined, false, '']);

    await proxy.apply(healthy);
    await until('the caller learns that nobody is there', () => caller.failed() === 'ECONNRESET');
    await until('callers are refused again', refused);
  });

  it('completes a connection attempt after healing, unless the client has given up', async () => {
    await proxy.apply(partitioned);
    const [patient, impatient] = [await call(), await call()];
    patient.socket.write('patient');
    impatient.socket.write('impatient');
    impatient.socket.destroy();
    await until('the lab has forgotten the one that hung up', () => proxy.connectionCount === 1);
    const connectionsBefore = atTarget.length;

    await proxy.apply(healthy);

    await until('the patient one is answered', () => patient.got() === '<patient>');
    expect(atTarget.length - connectionsBefore).toBe(1);
  });

  it('also delays the close and the reset of a connection until healing', async () => {
    const [ending, resetting] = [await roundTrip('ending'), await roundTrip('resetting')];
    const [endingServed, resettingServed] = atTarget.slice(-2);

    await proxy.apply(partitioned);
    endingServed?.end();
    resettingServed?.resetAndDestroy();
    await until(
      'both are gone at the target',
      () => endingServed?.writableFinished === true && resettingServed?.destroyed === true,
    );
    await flushPendingIo();
    expect([ending.ended(), ending.failed(), resetting.ended(), resetting.failed()]).toEqual([
      false,
      undefined,
      false,
      undefined,
    ]);

    await proxy.apply(healthy);
    await until('the callers learn of it', () => ending.ended() && resetting.failed() === 'ECONNRESET');
  });
});

describe('the fault-injecting TCP proxy during a one-way partition', () => {
  it("blocks the client's bytes while the server's bytes still arrive", async () => {
    const caller = await roundTrip('before');
    const served = atTarget.at(-1);

    await proxy.apply({ ...healthy, forwardHeld: true });
    caller.socket.write('lost');
    served?.write('news');

    await until('the news arrives', () => caller.got() === '<before>news');
    await flushPendingIo();
    expect(served?.bytesRead).toBe('before'.length);
  });

  it('delivers a request but not its response, also on a new connection', async () => {
    const before = await roundTrip('before');
    await proxy.apply({ ...healthy, backHeld: true });
    const later = await call();
    const readBefore = receivedAtTarget();

    before.socket.write('one');
    later.socket.write('two');

    await until('both requests arrive', () => receivedAtTarget() - readBefore === 6);
    await flushPendingIo();
    expect([before.got(), later.got()]).toEqual(['<before>', '']);
    await proxy.apply(healthy);
    await until('both answers arrive', () => before.got() === '<before><one>' && later.got() === '<two>');
  });

  it('releases the connection of a client that hangs up before the response', async () => {
    await proxy.apply({ ...healthy, backHeld: true });
    const caller = await call();
    caller.socket.write('hello');
    await until('the request arrives', () => atTarget.at(-1)?.bytesRead === 5);

    caller.socket.destroy();

    await until('the lab has forgotten the connection', () => proxy.connectionCount === 0);
  });
});

describe('the fault-injecting TCP proxy set to refuse connections', () => {
  it('resets open connections, refuses new ones and accepts again when it is healed', async () => {
    const caller = await roundTrip();
    const [served] = atTarget.slice(-1);

    await proxy.apply({ ...healthy, refused: true });

    await until('both ends are reset', () => caller.failed() === 'ECONNRESET' && served?.destroyed === true);
    expect(await refused()).toBe(true);
    await proxy.apply(healthy);
    expect((await roundTrip('again')).got()).toBe('<again>');
  });

  it('resets the connections that a partition was holding back', async () => {
    await proxy.apply(partitioned);
    const caller = await call();
    await until('the lab holds it', () => proxy.connectionCount === 1);

    await proxy.apply({ ...healthy, refused: true });

    await until('it is reset', () => caller.failed() === 'ECONNRESET');
  });
});

describe('the fault-injecting TCP proxy whose port is in use', () => {
  it('reports the conflict, and listens once the port is free', async () => {
    const occupant = createServer();
    await once(occupant.listen({ port: 0, host }), 'listening');
    const problems: string[] = [];
    const second = new LinkProxy(
      { from: 'a', to: 'b', port: (occupant.address() as AddressInfo).port, targetPort: target.port },
      { target, onError: (message) => problems.push(message) },
    );

    await second.apply(healthy);
    await second.apply(healthy);
    expect(problems).toEqual([expect.stringMatching(/where a reaches b, cannot be opened \(.*EADDRINUSE/)]);

    await new Promise((resolve) => occupant.close(resolve));
    await second.apply(healthy);
    expect(await isPortFree(second.link.port)).toBe(false);
    await second.close();
    expect(await isPortFree(second.link.port)).toBe(true);
  });
});
