// The entry point of the worker thread that `ToyListParser` starts. It parses one list and ends.
import { parentPort, workerData } from 'node:worker_threads';
import { parseToys } from '@toystore/toy-list';

parentPort?.postMessage(parseToys(...(workerData as Parameters<typeof parseToys>)));
