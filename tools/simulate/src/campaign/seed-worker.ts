import { parentPort, workerData } from 'node:worker_threads';
import { simulationCalled } from '../campaigns.js';
import { runSeeds, type SeedRange } from './run-seeds.js';

// A worker thread that runs each range of seeds that it receives.
const simulation = await simulationCalled(workerData as string);
parentPort?.on('message', async (range: SeedRange) => parentPort?.postMessage(await runSeeds(simulation, range)));
