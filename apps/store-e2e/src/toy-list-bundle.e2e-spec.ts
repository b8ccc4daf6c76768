import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';

it('the worker that parses a toy list loads none of the parser’s modules', async () => {
  const worker = join(import.meta.dirname, '../../catalog/dist/toys/toy-list-worker.js');
  const script = `new worker_threads.Worker(process.argv[1], { workerData: ['name,quantity,price\\ntux,1,2'], execArgv: [] })
    .on('message', ({ toys }) => console.log(JSON.stringify(toys)))`;

  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['-e', script, worker], {
    env: { NODE_DEBUG: 'esm' },
    maxBuffer: Infinity,
  });

  expect(JSON.parse(stdout)).toEqual([{ name: 'tux', quantity: 1, priceCents: 200 }]);
  expect(['launch.js', 'toys-csv.js'].filter((module) => stderr.includes(module))).toEqual(['launch.js']);
}, 60_000);
