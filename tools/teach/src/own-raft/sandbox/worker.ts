import { parentPort, workerData } from 'node:worker_threads';
import { runJob, type Job } from './run-job.js';
import { StudentFiles } from './student-files.js';

const { file, runningCall } = workerData as { readonly file: string; readonly runningCall: Int32Array };
const files = new StudentFiles(file);

parentPort?.on('message', (job: Job) => {
  const result = runJob(files, job, (call) => Atomics.store(runningCall, 0, call));
  // Promises that the student's code left behind run first, so that their harm counts for this job.
  setImmediate(() => parentPort?.postMessage(result));
});
