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

/** How a process has ended unexpectedly. */
interface Failure {
  readonly cause: string;
  /** Whether it exited because of its settings, its port or its data, which no edit of the source can fix. */
  readonly isEnvironmental: boolean;
}

interface Run {
  /** Undefined if the process could not be spawned. */
  readonly pid: number | undefined;
  /** Aborted when the process has exited. */
  readonly ended: AbortSignal;
  readonly failure: Promise<Failure | undefined>;
  stop(): Promise<void>;
}

/**
 * Runs one process until the task is stopped. It is restarted after a build that changed its code, and after any build
 * if it has exited. `onStart` is called for each run.
 *
 * @throws LabError if the first run fails because of its environment. Any other failure waits for the next build.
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
  failure: Failure | undefined,
  { isFirst, log }: { readonly isFirst: boolean } & Pick<ServeContext, 'log'>,
): LabError | undefined {
  if (failure === undefined) return undefined;
  const { cause, isEnvironmental } = failure;
  if (isFirst && isEnvironmental)
    return new LabError('start-failed', `${name} has failed (${cause}). Fix the error above, and run nx serve again.`);
  log(readableLine(name, `The process has ended (${cause}). It starts again when you save a source file.`));
  return undefined;
}

/** A service explains a problem of its environment without a stack trace, unless that problem is a failure to listen. */
function reportsBug(line: string): boolean {
  return line.includes('    at ') && !/\blisten E[A-Z]+/.test(line);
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
  let hasReportedBug = false;
  for (const input of [child.stdout, child.stderr].filter((stream) => stream !== null))
    createInterface({ input }).on('line', (line) => {
      hasReportedBug ||= reportsBug(line);
      if (!line.includes(`"path":"${publicRoutes.ready}"`)) log(readableLine(spec.name, line));
    });
  const ended = new AbortController();
  let isStopping = false;
  const closed = once(child, 'close').then(([code, signal]: unknown[]) => {
    ended.abort();
    if (isStopping || code === 0) return undefined;
    // A developer may kill a process to try a failover.
    if (code === null) return { cause: String(signal), isEnvironmental: false };
    return { cause: `exit code ${String(code)}`, isEnvironmental: !hasReportedBug };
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
