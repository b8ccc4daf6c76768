import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { publicRoutes } from '@toystore/contracts';
import { LabError } from '../lab-error.js';
import { orphanGuard, settledWithin } from '../supervision/managed-process.js';
import { sendSignal } from '../supervision/send-signal.js';
import { lastBuild, outputDigest } from './build-output.js';
import { readableLine } from './readable-line.js';
import { pollUntil, type ServeContext } from './serve-context.js';

const stopGraceMs = 10_000;

export interface ProcessSpec {
  readonly name: string;
  /** The application's folder in `apps`. */
  readonly kind: string;
  /** The JavaScript file that `node` runs. */
  readonly entry: string;
  readonly env: Readonly<Record<string, string>>;
  readonly nodeFlags?: readonly string[];
}

/** The exit code or the signal of a process that has ended unexpectedly. */
type Failure = number | NodeJS.Signals | undefined;

interface Run {
  /** Undefined if the process could not be spawned. */
  readonly pid: number | undefined;
  /** Aborted when the process has exited. */
  readonly ended: AbortSignal;
  readonly failure: Promise<Failure>;
  stop(): Promise<void>;
}

/**
 * Runs one process until the task is stopped. It is restarted after a build that changed its code, and after any build
 * if it has exited. `onStart` is called for each run.
 *
 * @throws LabError if the first run exits with an error. A later run fails because of an edit, which the next can fix.
 */
export async function serveProcess(
  spec: ProcessSpec,
  context: ServeContext,
  onStart: (run: Pick<Run, 'pid' | 'ended'>) => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  const { checkout, log, signal } = context;
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    let build = lastBuild(checkout);
    const digest = outputDigest(checkout, spec.kind);
    const run = start(spec, context);
    const started = onStart(run);
    const reported = run.failure.then((failure) => reportFailure(spec.name, failure, { isFirst, log }));
    const isOutdated = async (): Promise<boolean> => {
      const hasEnded = run.ended.aborted;
      const error = hasEnded ? await reported : undefined;
      if (error !== undefined) throw error;
      const previous = build;
      build = lastBuild(checkout);
      return build !== previous && (hasEnded || outputDigest(checkout, spec.kind) !== digest);
    };
    if (await pollUntil(isOutdated, signal)) log(readableLine(spec.name, 'Restarting …'));
    await run.stop();
    await started;
  }
}

/** Returns the error that ends the task, or logs that the process waits for the next build. */
function reportFailure(
  name: string,
  failure: Failure,
  { isFirst, log }: { readonly isFirst: boolean } & Pick<ServeContext, 'log'>,
): LabError | undefined {
  if (failure === undefined) return undefined;
  const cause = typeof failure === 'number' ? `exit code ${failure}` : failure;
  // A signal does not end the task, because a developer may kill a process to try a failover.
  if (isFirst && typeof failure === 'number')
    return new LabError('start-failed', `${name} has failed (${cause}). Fix the error above, and run nx serve again.`);
  log(readableLine(name, `The process has ended (${cause}). It starts again when you save a source file.`));
  return undefined;
}

function start(spec: ProcessSpec, { log }: ServeContext): Run {
  const flags = ['--enable-source-maps', `--import=${orphanGuard}`, ...(spec.nodeFlags ?? [])];
  const child = spawn(process.execPath, [...flags, spec.entry], {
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
    return isStopping || code === 0 ? undefined : ((signal ?? code) as Failure);
  });
  return {
    pid: child.pid,
    ended: ended.signal,
    failure: closed,
    async stop() {
      isStopping = true;
      sendSignal(child, 'SIGTERM');
      if (!(await settledWithin(closed, stopGraceMs))) child.kill('SIGKILL');
      await closed;
    },
  };
}
