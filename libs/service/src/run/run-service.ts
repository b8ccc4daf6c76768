import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import type { INestApplication, NestApplicationOptions } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';

import { Readiness } from '../health/readiness.js';
import { drainServer } from '../http/drain.js';
import { listenerUrl } from '../settings/listener-url.js';
import { acceptBacklog } from '../http/request-queue.js';
import { listenAlsoOn } from '../http/second-listener.js';
import { markDraining } from '../http/server-factory.js';
import { createJsonLogger, JsonLogger } from '../log/json-logger.js';
import { BeforeShutdown, type ShutdownStep } from '../module/before-shutdown.js';
import { SERVICE_SETTINGS, type ServiceSettings } from '../module/service-settings.js';

import type { HangUp } from './hang-up.js';
import { type ListenAddress, missingLoopback, requireReachable } from './listen-address.js';
import { ownProcess, type ProcessPort } from './process-port.js';
import { runFor } from './shutdown-delay.js';
import { isSelfExplaining } from './self-explaining.js';
import { runStep } from './shutdown-sequence.js';

export interface RunServiceOptions {
  /**
   * How long a graceful shutdown may take before connections are destroyed, in ms, counted from the end of the shutdown
   * delay. Default 10000.
   */
  readonly graceMs?: number;
  /** Replaces the timer that the shutdown delay uses, for tests. */
  readonly wait?: (ms: number) => Promise<void>;
  /** The process operations to use. The default is the real Node.js process. */
  readonly process?: ProcessPort;
}

/**
 * Options for `NestFactory.create` under `runService`. Nest's log lines are buffered until `ServiceRun.attach` supplies
 * the logger, and a failed start is left to `runService`, which reports a configuration error without a stack trace.
 */
export const serviceAppOptions: NestApplicationOptions = Object.freeze({
  abortOnError: false,
  bufferLogs: true,
  autoFlushLogs: false,
});

/** The handle that `runService` passes to a service's `main` function. */
export interface ServiceRun {
  /** The readiness of the process. It reports not ready once a shutdown signal has arrived. */
  readonly readiness: Readiness;
  /** Adopts the logger, readiness, shutdown delay and shutdown steps of an application that imports `ServiceModule`. */
  attach(app: INestApplication): void;
  /** Sets the logger for startup and shutdown messages. A default logger is used until then. */
  useLogger(logger: JsonLogger): void;
  /**
   * Starts listening, and resolves to the base URL. At shutdown the applications are drained, and then closed in
   * reverse order. If the host name in `advertisedUrl` resolves to loopback, the application listens there too.
   */
  listen(app: NestFastifyApplication, address: ListenAddress): Promise<string>;
}

const graceMsDefault = 10_000;
/** The minimum timeout in ms of each shutdown step after requests have drained, even if the grace period is over. */
const closingMsMin = 1000;

const exitCodes = { stopped: 0, notStarted: 1, crashed: 70, interrupted: 130 } as const;

/**
 * Runs a service's `main` function and manages the lifecycle of its process.
 *
 * SIGTERM and SIGINT start a graceful shutdown, which ends with exit code 0:
 *
 * 1. The process reports that it is not ready, and waits for the shutdown delay (SIGTERM only).
 * 2. The `BeforeShutdown` steps run, for at most half of the grace period.
 * 3. The servers stop accepting connections, close idle connections and event streams, and finish in-flight requests.
 * 4. The applications are closed, which runs Nest's shutdown hooks.
 *
 * A second signal ends the process immediately. SIGHUP acts like SIGINT in a terminal, and is ignored without one.
 *
 * An invalid configuration is reported on standard error, with exit code 1. An uncaught exception or unhandled
 * rejection is logged with its stack trace and ends the process with exit code 70, because restarting from the state on
 * disk is safer than continuing.
 */
export async function runService(
  bootstrap: (service: ServiceRun) => Promise<void>,
  { graceMs = graceMsDefault, process = ownProcess, wait = sleep }: RunServiceOptions = {},
): Promise<void> {
  const run = new ProcessRun(graceMs, process, wait);
  process.onFailure((kind, error) => run.crash(kind, error));
  process.onSignal('SIGTERM', () => run.onSignal('SIGTERM'));
  process.onSignal('SIGINT', () => run.onSignal('SIGINT'));
  process.onHangUp?.((hangUp) => run.onHangUp(hangUp));
  try {
    process.starting?.();
    await bootstrap(run);
    process.started?.();
  } catch (error) {
    run.fail(error);
  }
}

class ProcessRun implements ServiceRun {
  readonly readiness = new Readiness();
  private logger: JsonLogger = createJsonLogger({ level: 'info', worker: 'starting' });
  private readonly readinesses = [this.readiness];
  private readonly before: BeforeShutdown[] = [];
  private readonly apps: NestFastifyApplication[] = [];
  private delayMs = 0;
  private isStopping = false;

  constructor(
    private readonly graceMs: number,
    private readonly process: ProcessPort,
    private readonly wait: (ms: number) => Promise<void>,
  ) {}

  attach(app: INestApplication): void {
    this.useLogger(app.get(JsonLogger));
    app.useLogger(this.logger);
    app.flushLogs();
    this.delayMs = app.get<ServiceSettings>(SERVICE_SETTINGS).shutdownDelayMs;
    this.readinesses.push(app.get(Readiness));
    this.before.push(app.get(BeforeShutdown));
  }

  useLogger(logger: JsonLogger): void {
    this.logger = logger;
  }

  async listen(app: NestFastifyApplication, address: ListenAddress): Promise<string> {
    const { host, port } = address;
    await requireReachable(address);
    this.apps.unshift(app);
    await app.listen({ port, host, backlog: acceptBacklog });
    const bound = (app.getHttpServer() as Server).address();
    const actual = typeof bound === 'object' && bound !== null ? bound.port : port;
    const url = listenerUrl(host, actual);
    this.logger.write('info', 'listening', { url });
    // The start does not wait for this, because a silent name server would delay it by seconds.
    void this.listenOnLoopback(app.getHttpServer() as Server, { ...address, port: actual });
    return url;
  }

  stop(reason: string): void {
    if (this.isStopping) return;
    this.isStopping = true;
    this.shutDown(reason).then(
      () => this.exit(exitCodes.stopped),
      (error: unknown) => this.crash('uncaught exception', error),
    );
  }

  onSignal(signal: string): void {
    if (this.isStopping) {
      this.logger.write('warn', 'stopped by a second signal', { signal });
      this.exit(exitCodes.interrupted);
      return;
    }
    this.stop(signal);
  }

  /**
   * SIGHUP never counts as the second signal that forces an exit: a terminal sends it twice, and systemd can send it
   * right after SIGTERM.
   */
  onHangUp(hangUp: HangUp): void {
    if (hangUp === 'terminal-closed') this.stop('SIGHUP');
    else this.logger.write('info', 'SIGHUP ignored: the process has no terminal, and does not reload its settings');
  }

  crash(message: string, failure: unknown): void {
    this.logger.write('error', message, { failure });
    this.exit(exitCodes.crashed);
  }

  fail(error: unknown): void {
    // An error with a message for the operator, such as a configuration error, is printed as plain text. Others are
    // logged.
    if (isSelfExplaining(error)) this.process.writeError(`${error.message}\n`);
    else this.logger.write('error', 'the service could not start', { failure: error });
    this.exit(exitCodes.notStarted);
  }

  private async listenOnLoopback(server: Server, address: ListenAddress): Promise<void> {
    const { advertisedUrl, port } = address;
    try {
      const host = await missingLoopback(address, (server.address() as AddressInfo).address);
      if (host === undefined || !server.listening) return;
      await listenAlsoOn(server, host);
      this.logger.write('info', 'also listening on loopback', { url: listenerUrl(host, port), advertisedUrl });
    } catch (failure) {
      // The start continues, because the port's owner may be a proxy that forwards to this process.
      const message = `${advertisedUrl} resolves to a loopback address on which this process cannot listen, so processes on this machine may not reach it. Free that port, or give the name this machine's IP address in /etc/hosts.`;
      this.logger.write('warn', message, { failure });
    }
  }

  private async shutDown(reason: string): Promise<void> {
    const signalledAtMs = performance.now();
    // The delay is skipped if the process is not listening yet, because no traffic is routed to it. It is also skipped
    // for signals from a terminal, where the user does not want to wait.
    const delayMs = reason === 'SIGINT' || reason === 'SIGHUP' || this.apps.length === 0 ? 0 : this.delayMs;
    this.logger.write('info', 'shutting down', { reason, servesOnMs: delayMs });
    for (const readiness of this.readinesses) readiness.drain();
    for (const app of this.apps) markDraining(app.getHttpServer() as Server);
    await runFor(delayMs, this.wait);
    const startedMs = performance.now();
    const remainingMs = (): number => Math.max(closingMsMin, startedMs + this.graceMs - performance.now());
    const beforeEndMs = startedMs + this.graceMs / 2;
    const before = this.before.flatMap(({ steps }) => steps);
    let isClean = await this.runAll(before, () => Math.max(0, beforeEndMs - performance.now()));
    const drained = await Promise.all(
      this.apps.map((app) => drainServer(app.getHttpServer() as Server, remainingMs())),
    );
    isClean = drained.every(Boolean) && isClean;
    const closing = this.apps.map((app): ShutdownStep => ({ name: 'close the app', run: () => app.close() }));
    isClean = (await this.runAll(closing, remainingMs)) && isClean;
    this.logger.write('info', 'stopped', { clean: isClean, durationMs: Math.round(performance.now() - signalledAtMs) });
  }

  private async runAll(steps: readonly ShutdownStep[], timeoutMs: () => number): Promise<boolean> {
    let isClean = true;
    for (const step of steps) isClean = (await runStep(step, timeoutMs(), this.logger)) && isClean;
    return isClean;
  }

  private exit(code: number): void {
    this.logger.flush();
    this.process.exit(code);
  }
}
