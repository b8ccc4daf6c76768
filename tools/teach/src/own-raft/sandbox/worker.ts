import { parentPort, workerData } from 'node:worker_threads';
import { runJob, type Job } from './run-job.js';
import { StudentFiles } from './student-files.js';

const { file, runningCall } = workerData as { readonly file: string; readonly runningCall: Int32Array };
const files = new StudentFiles(file);

parentPort?.on('message', (job: Job) => {
  const result = runJob(files, job, (call) => Atomics.store(runningCall, 0, call));
  // Let the student's pending promise callbacks run first, so that their errors are attributed to this test run.
  setImmediate(() => parentPort?.postMessage(result));
});
