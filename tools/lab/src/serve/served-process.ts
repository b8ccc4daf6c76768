import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { publicRoutes } from '@toystore/contracts';
import { orphanGuard, settledWithin } from '../supervision/managed-process.js';
import { sendSignal } from '../supervision/send-signal.js';
import type { ServiceSpec } from '../topology/store-topology.js';
import { lastBuild, outputDigest } from './build-output.js';
import { readableLine } from './readable-line.js';
import { pollUntil, type ServeContext } from './serve-context.js';

const stopGraceMs = 10_000;

interface Run {
  /** Aborted when the process has exited. */
  readonly ended: AbortSignal;
  stop(): Promise<void>;
}

/**
 * Runs one process until the task is stopped. It is restarted after a build that changed its code, and after any build
 * if it has exited. `onStart` is called for each run, with a signal that is aborted when that run ends.
 */
export async function serveProcess(
  spec: ServiceSpec,
  context: ServeContext,
  onStart: (ended: AbortSignal) => Promise<void>,
): Promise<void> {
  const { checkout, log, signal } = context;
  while (!signal.aborted) {
    let build = lastBuild(checkout);
    const digest = outputDigest(checkout, spec.kind);
    const run = start(spec, context);
    const started = onStart(run.ended);
    const isOutdated = (): boolean => {
      const previous = build;
      build = lastBuild(checkout);
      return build !== previous && (run.ended.aborted || outputDigest(checkout, spec.kind) !== digest);
    };
    if (await pollUntil(isOutdated, signal)) log(readableLine(spec.name, 'Restarting …'));
    await run.stop();
    await started;
  }
}

function start(spec: ServiceSpec, { log }: ServeContext): Run {
  const child = spawn(process.execPath, ['--enable-source-maps', `--import=${orphanGuard}`, spec.entry], {
    env: { SHUTDOWN_DELAY_MS: '0', ...process.env, ...spec.env },
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    // Ctrl-C must not reach the process directly, because the SIGTERM from `stop` would then be its second signal.
    detached: true,
    windowsHide: true,
  });
  for (const input of [child.stdout, child.stderr].filter((stream) => stream !== null))
    createInterface({ input }).on('line', (line) => {
      if (!line.includes(`"path":"${publicRoutes.ready}"`)) log(readableLine(spec.name, line));
    });
  const ended = new AbortController();
  let isStopping = false;
  const closed = once(child, 'close').then(([code, signal]: unknown[]) => {
    ended.abort();
    if (isStopping || code === 0) return;
    const cause = String(signal ?? `exit code ${String(code)}`);
    log(readableLine(spec.name, `The process has ended (${cause}). It starts again when you save a source file.`));
  });
  return {
    ended: ended.signal,
    async stop() {
      isStopping = true;
      sendSignal(child, 'SIGTERM');
      if (!(await settledWithin(closed, stopGraceMs))) child.kill('SIGKILL');
      await closed;
    },
  };
}
