import { parentPort, workerData } from 'node:worker_threads';
import { simulationCalled } from '../campaigns.js';
import { runSeeds, type SeedRange } from './run-seeds.js';

// A thread that runs one range of seeds after the other.
const simulation = await simulationCalled(workerData as string);
parentPort?.on('message', async (range: SeedRange) => parentPort?.postMessage(await runSeeds(simulation, range)));
