// The program behind the Nx targets `serve` and `watch`. Its argument is `watch`, the name of a service or of
// one of its processes, or `--idle` for a target that only keeps the tasks that it depends on running.
import 'reflect-metadata';
import { fileURLToPath } from 'node:url';
import { Interrupts } from '@toystore/service/interrupts';
import { endProcess } from '../cli/end-process.js';
import { printFailure } from '../cli/output.js';
import { asFileError } from '../file-error.js';
import { parseInspectOptions } from './inspect-options.js';
import { pollUntil } from './serve-context.js';
import { nxFailureExitCode, TaskFailure } from './task-failure.js';

const checkout = fileURLToPath(new URL('../../../../', import.meta.url));
const log = (text: string): void => void process.stdout.write(`${text}\n`);
const [, , target = '', ...options] = process.argv;

const interrupts = new Interrupts({ onFirst: () => undefined });
process.on('SIGHUP', () => interrupts.hangUp());
// Writing to stdout fails when Nx has exited or the terminal was closed.
process.stdout.on('error', () => interrupts.hangUp());

const commandId = process.env['NX_INVOCATION_ANCESTOR_PIDS'];
const failure = commandId === undefined ? undefined : new TaskFailure(checkout, commandId, performance.timeOrigin);
const stop = new AbortController();
const stopped = pollUntil(() => failure?.isAnnounced() ?? false, interrupts.signal).then((hasFailed) => {
  if (hasFailed) process.exitCode = nxFailureExitCode;
  stop.abort();
});
interrupts.signal.addEventListener('abort', () => stop.abort());
const context = { checkout, log, signal: stop.signal };

try {
  const inspect = parseInspectOptions(options);
  if (target === '--idle') await stopped;
  else if (target === 'watch') await (await import('./watch-sources.js')).watchSources(context);
  else await (await import('./serve.js')).serve(target, context, inspect);
} catch (error) {
  const exitCode = printFailure({ json: false, stdout: log, stderr: log }, asFileError(error));
  process.exitCode = failure === undefined ? exitCode : nxFailureExitCode;
  failure?.announce(Date.now());
}
endProcess();
