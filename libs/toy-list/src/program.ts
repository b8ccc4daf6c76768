import { parentPort, workerData } from 'node:worker_threads';
import { parseToys } from './list/toys-csv.js';

/** The program of a worker thread: it calls `parseToys` with the arguments in `workerData`, and posts the result. */
export async function main(): Promise<void> {
  parentPort?.postMessage(parseToys(...(workerData as Parameters<typeof parseToys>)));
}
