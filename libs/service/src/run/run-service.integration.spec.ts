import dns from 'node:dns';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { Controller, Get, type INestApplication } from '@nestjs/common';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';

import { ConfigError } from '../config/config-error.js';
import { createJsonLogger } from '../log/json-logger.js';
import { BeforeShutdown } from '../module/before-shutdown.js';
import { bootService } from '../testing/boot-service.js';
import { CollectingSink } from '../testing/collecting-sink.js';
import { exchangeRaw, openSocket } from '../testing/raw-http.js';

import type { HangUp } from './hang-up.js';
import { type ListenAddress, missingLoopback, requireReachable } from './listen-address.js';
import type { ProcessPort } from './process-port.js';
import { runService, type RunServiceOptions, type ServiceRun } from './run-service.js';

/** A fake process that records its exit code instead of exiting. */
class FakeProcess implements ProcessPort {
  readonly errors: string[] = [];
  readonly exitCodes: number[] = [];
  readonly exited: Promise<number>;
  hangUp: (hangUp: HangUp) => void = () => undefined;
  private readonly signals = new Map<string, () => void>();
  private onExit: (code: number) => void = () => undefined;
  private failure: (kind: 'uncaught exception' | 'unhandled rejection', error: unknown) => void = () => undefined;

  constructor() {
    this.exited = new Promise((resolve) => (this.onExit = resolve));
  }

  onSignal(signal: string, listener: () => void): void {
    this.signals.set(signal, listener);
  }

  onFailure(listener: (kind: 'uncaught exception' | 'unhandled rejection', error: unknown) => void): void {
    this.failure = listener;
  }

  onHangUp(listener: (hangUp: HangUp) => void): void {
    this.hangUp = listener;
  }

  writeError(text: string): void {
    this.errors.push(text);
  }

  exit(code: number): void {
    this.exitCodes.push(code);
    this.onExit(code);
  }

  send(signal: 'SIGTERM' | 'SIGINT'): void {
    this.signals.get(signal)?.();
  }

  fail(error: unknown): void {
    this.failure('unhandled rejection', error);
  }
}

class Gate {
  arrived!: Promise<void>;
  arrive!: () => void;
  opened!: Promise<void>;
  open!: () => void;

  constructor() {
    this.arrived = new Promise((resolve) => (this.arrive = resolve));
    this.opened = new Promise((resolve) => (this.open = resolve));
  }
}

let gate = new Gate();

@Controller()
class SlowController {
  @Get('slow')
  async slow(): Promise<object> {
    gate.arrive();
    await gate.opened;
    return { done: true };
  }
}

interface StartOptions {
  readonly bootstrap?: (service: ServiceRun, app: INestApplication) => void;
  readonly address?: (server: Server) => ListenAddress;
  readonly shutdownDelayMs?: number;
  readonly options?: RunServiceOptions;
}

async function started(more: StartOptions = {}) {
  gate = new Gate();
  const process = new FakeProcess();
  const sink = new CollectingSink();
  const logger = createJsonLogger({ level: 'info', worker: 'w', sink });
  let port = 0;
  await runService(
    async (service) => {
      const { shutdownDelayMs } = more;
      const app = await bootService({ controllers: [SlowController] }, { kind: 'public', logger, shutdownDelayMs });
      service.attach(app);
      more.bootstrap?.(service, app);
      const address = more.address?.(app.getHttpServer() as Server) ?? { host: '127.0.0.1', port: 0 };
      port = Number(new URL(await service.listen(app, address)).port);
    },
    { graceMs: 60_000, process, ...more.options },
  );
  return { process, sink, port };
}

const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`;

describe('runService', () => {
  it('lists the invalid settings and exits with 1 when the configuration is invalid', async () => {
    const process = new FakeProcess();

    await runService(
      async () => {
        throw new ConfigError([{ variable: 'PORT', given: 'x', wanted: 'a port' }]);
      },
      { process },
    );

    expect(process.exitCodes).toEqual([1]);
    expect(process.errors.join()).toContain('PORT=x: it must be a port');
  });

  it('prints the message of a known startup error without its stack', async () => {
    const process = new FakeProcess();
    const inUse = Object.assign(new Error('/data is in use: stop process 11 first.'), {
      code: 'IN_USE',
      definite: true,
    });

    await runService(() => Promise.reject(inUse), { process });

    expect([process.exitCodes, process.errors]).toEqual([[1], ['/data is in use: stop process 11 first.\n']]);
  });

  it('exits with 1 when the service cannot start', async () => {
    const process = new FakeProcess();
    const sink = new CollectingSink();

    await runService(
      async (service) => {
        service.useLogger(createJsonLogger({ level: 'info', worker: 'w', sink }));
        throw new Error('the port is in use');
      },
      { process },
    );

    expect(process.exitCodes).toEqual([1]);
    expect(sink.parsed()[0]).toMatchObject({ level: 'error', failure: expect.stringContaining('the port is in use') });
  });

  it('finishes the request in flight, closes idle connections and exits with 0 after SIGTERM', async () => {
    const { process, port } = await started();
    const idle = await openSocket(port);
    const idleEnded = new Promise((resolve) => idle.on('close', resolve).resume());
    const inFlight = exchangeRaw(port, get('/slow'), { count: 2 });
    await gate.arrived;

    process.send('SIGTERM');
    await idleEnded;
    gate.open();

    const { responses, isEnded } = await inFlight;
    expect(responses.map(({ status, body }) => [status, body])).toEqual([[200, '{"done":true}']]);
    expect(isEnded).toBe(true);
    expect(await process.exited).toBe(0);
  });

  it('serves requests while a beforeShutdown step runs, but reports not ready and closes each connection', async () => {
    const handover = new Gate();
    const { process, port } = await started({
      bootstrap: (_service, app) =>
        app.get(BeforeShutdown).add('hand over', async () => {
          handover.arrive();
          await handover.opened;
        }),
    });

    process.send('SIGTERM');
    await handover.arrived;
    const { responses } = await exchangeRaw(port, get('/health/ready'));
    const live = await exchangeRaw(port, get('/health/live'));
    handover.open();

    expect(responses[0]?.status).toBe(503);
    expect(JSON.parse(responses[0]?.body ?? '')).toMatchObject({
      checks: { shutdown: 'the process is shutting down' },
    });
    expect(live.responses[0]).toMatchObject({ status: 200, headers: { connection: 'close' } });
    expect(await process.exited).toBe(0);
  });

  it('keeps serving for the shutdown delay after SIGTERM, and only then runs the beforeShutdown steps', async () => {
    const delay = new Gate();
    const waits: number[] = [];
    let isHandedOver = false;
    const { process, port } = await started({
      shutdownDelayMs: 250,
      bootstrap: (_service, app) => app.get(BeforeShutdown).add('hand over', () => void (isHandedOver = true)),
      options: {
        wait: async (ms) => {
          waits.push(ms);
          delay.arrive();
          await delay.opened;
        },
      },
    });

    process.send('SIGTERM');
    await delay.arrived;
    const ready = await exchangeRaw(port, get('/health/ready'));
    gate.open();
    const slow = await exchangeRaw(port, get('/slow'));
    const wasHandedOver = isHandedOver;
    delay.open();

    expect(await process.exited).toBe(0);
    expect([ready, slow].map(({ responses }) => responses[0]?.status)).toEqual([503, 200]);
    expect([wasHandedOver, isHandedOver]).toEqual([false, true]);
    expect(waits).toEqual([100, 100, 50]);
  });

  it('skips the shutdown delay after SIGINT, so that a user who presses Ctrl+C does not have to wait', async () => {
    const waits: number[] = [];
    const { process } = await started({
      shutdownDelayMs: 60_000,
      options: { wait: async (ms) => void waits.push(ms) },
    });

    process.send('SIGINT');

    expect(await process.exited).toBe(0);
    expect(waits).toEqual([]);
  });

  it('runs the shutdown steps in reverse order of registration, and continues after one fails', async () => {
    const steps: string[] = [];
    const { process, sink } = await started({
      bootstrap: (_service, app) => {
        app.get(BeforeShutdown).add('announce', () => void steps.push('announce'));
        app.get(BeforeShutdown).add('hand over', () => {
          steps.push('hand over');
          throw new Error('nobody there');
        });
      },
    });

    process.send('SIGINT');

    expect(await process.exited).toBe(0);
    expect(steps).toEqual(['hand over', 'announce']);
    expect(sink.parsed()).toContainEqual(
      expect.objectContaining({ message: 'shutdown step failed', step: 'hand over' }),
    );
    expect(sink.parsed().at(-1)).toMatchObject({ message: 'stopped', clean: false });
  });

  it('closes the remaining connections when the shutdown grace period ends', async () => {
    const { process, port } = await started({ options: { graceMs: 50 } });
    const inFlight = exchangeRaw(port, get('/slow'));
    await gate.arrived;

    process.send('SIGTERM');

    expect((await inFlight).responses).toEqual([]);
    expect(await process.exited).toBe(0);
    gate.open();
  });

  it('exits immediately at a second SIGTERM', async () => {
    const { process, port } = await started();
    const inFlight = exchangeRaw(port, get('/slow'));
    await gate.arrived;

    process.send('SIGTERM');
    process.send('SIGTERM');

    expect(process.exitCodes).toEqual([130]);
    gate.open();
    await inFlight;
    await process.exited;
  });

  it('stops gracefully and logs the reason when its terminal is closed, even if the terminal sends SIGHUP twice', async () => {
    const { process, sink } = await started();

    process.hangUp('terminal-closed');
    process.hangUp('terminal-closed');

    expect(await process.exited).toBe(0);
    expect(sink.parsed()).toContainEqual(expect.objectContaining({ message: 'shutting down', reason: 'SIGHUP' }));
  });

  it('exits with 70 and logs the stack after an unhandled error', async () => {
    const { process, sink } = await started();

    process.fail(new Error('forgotten'));

    expect(process.exitCodes).toEqual([70]);
    expect(sink.parsed().at(-1)).toMatchObject({
      level: 'error',
      message: 'unhandled rejection',
      failure: expect.stringContaining('forgotten'),
    });
    process.send('SIGTERM');
    await new Promise((resolve) => setImmediate(resolve));
  });
});

describe('a machine whose own name resolves to a loopback address', () => {
  // macOS has no second IPv4 loopback address.
  const own = process.platform === 'darwin' ? '::1' : '127.0.1.1';
  const hosts: Record<string, string> = { shop1: own, six: '::1', shop2: '203.0.113.77' };
  const callers = [{ url: 'http://shop1:1' }, { url: 'http://shop2:1' }];
  beforeEach(() => {
    const { lookup } = dns;
    const withHosts = (name: string, ...rest: unknown[]): unknown =>
      Reflect.apply(lookup, dns, [hosts[name] ?? name, ...rest]);
    jest.spyOn(dns, 'lookup').mockImplementation(withHosts as never);
  });
  afterEach(() => void jest.restoreAllMocks());

  it('serves requests to that name, and finishes them at shutdown', async () => {
    const { process, port } = await started({
      address: (server) => ({
        host: '127.0.0.1',
        port: 0,
        get advertisedUrl() {
          return `http://shop1:${(server.address() as AddressInfo).port}`;
        },
      }),
    });
    await new Promise((resolve) => setImmediate(resolve));
    const response = fetch(`http://shop1:${port}/slow`);
    await Promise.race([gate.arrived, response]).finally(() => process.send('SIGTERM'));

    await new Promise((resolve) => setImmediate(resolve));
    await expect(fetch(`http://shop1:${port}/health/live`)).rejects.toThrow();
    expect(process.exitCodes).toEqual([]);
    gate.open();

    expect([await (await response).json(), await process.exited]).toEqual([{ done: true }, 0]);
  });

  it.each([
    ['http://six:1', '0.0.0.0', '::1'],
    ['http://shop1:1', own, undefined],
    ['http://shop1:1', '::', undefined],
    ['http://shop1:2', '192.0.2.1', undefined],
    ['https://shop1:1', '192.0.2.1', undefined],
    ['http://shop2:1', '127.0.0.1', undefined],
  ])('adds, for the URL %s and a listener on %s, the address %s', async (advertisedUrl, host, expected) => {
    expect(await missingLoopback({ host, port: 1, advertisedUrl }, host)).toBe(expected);
  });

  it('fails the start if HOST is that name and another machine must connect', async () => {
    const { process } = await started({ address: () => ({ host: 'shop1', port: 0, callers }) });

    expect(process.exitCodes).toEqual([1]);
    expect(process.errors.join()).toContain(
      `HOST=shop1: it must be this machine's IP address, because shop1 resolves to ${own}`,
    );
  });

  it.each<[string, Partial<ListenAddress>]>([
    ['all callers are on this machine', { callers: callers.slice(0, 1) }],
    ['a proxy forwards to the process', { advertisedUrl: 'https://shop1' }],
    ['HOST is an IP address', { host: own }],
  ])('accepts a loopback HOST if %s', async (_, more) => {
    await expect(requireReachable({ host: 'shop1', port: 1, callers, ...more })).resolves.toBeUndefined();
  });
});
