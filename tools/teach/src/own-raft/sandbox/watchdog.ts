// The main thread of the sandbox. The student's code runs on a worker thread, so this one can still report a hang.
import { Worker } from 'node:worker_threads';
import type { OwnRaftGuarantee } from '../guarantees.js';
import type { SandboxOptions, Stopped } from './sandbox.js';

const { file, hangSeconds, memoryMb } = JSON.parse(process.argv[2] ?? '') as SandboxOptions;
const pollEveryMs = 50;
/** The time limit for one simulation run, as a multiple of the limit for one call into the student's code. */
const hangsPerJob = 20;

const runningCall = new Int32Array(new SharedArrayBuffer(4));
const worker = new Worker(new URL('./worker.js', import.meta.url), {
  workerData: { file, runningCall },
  resourceLimits: { maxOldGenerationSizeMb: memoryMb },
});
// Time is counted in polls instead of read from a clock, so that a stalled machine does not look like a hanging
// program.
let job: { ms: number; call: number; callMs: number } | undefined;

/** `process.exit` would wait for a thread that is stuck in native code. */
const end = (): void => void process.kill(process.pid, 'SIGKILL');

function stop(promise: OwnRaftGuarantee, detail: string, call = Atomics.load(runningCall, 0)): void {
  process.send?.({ promise, detail, call } satisfies Stopped, end);
}

const stopForMemory = (): void => stop('Bounded Memory', `the program took more than ${memoryMb} MB`);

setInterval(() => {
  if (process.memoryUsage.rss() > memoryMb * 2 ** 20) return stopForMemory();
  if (job === undefined) return;
  const call = Atomics.load(runningCall, 0);
  job = { ms: job.ms + pollEveryMs, call, callMs: call !== 0 && call === job.call ? job.callMs + pollEveryMs : 0 };
  if (job.callMs >= hangSeconds * 1000) return stop('No Hang', `the program hung for ${hangSeconds} s`);
  const jobSeconds = Math.max(60, hangsPerJob * hangSeconds);
  if (job.ms >= jobSeconds * 1000) stop('No Hang', `one schedule took more than ${jobSeconds} s`, 0);
}, pollEveryMs);

process.on('disconnect', end);
process.on('message', (message) => {
  job = { ms: 0, call: 0, callMs: 0 };
  worker.postMessage(message);
});
worker.on('message', (result) => {
  job = undefined;
  process.send?.(result);
});
worker.on('error', (error: NodeJS.ErrnoException | undefined) => {
  if (error?.code === 'ERR_WORKER_OUT_OF_MEMORY') stopForMemory();
  else stop('No Crash', `the program threw outside of a call: ${String(error).slice(0, 500)}`);
});
worker.on('exit', (code) => stop('No Crash', `the program ended its process with exit code ${code}`));
