import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findFreeBasePort } from '@toystore/lab';
import { childrenOf, residentMegabytesOf } from './cpu-time.js';
import { reportStep } from './progress.js';
import { newFolder } from './scratch-folder.js';
import { thisCheckout } from './this-checkout.js';
import { whileOpen } from './while-open.js';

const idleSeconds = 10;

/** Measures each service's CPU time until it has read its configuration, by starting it with an invalid one. */
export async function loadingCpuSeconds(rounds: number): Promise<Readonly<Record<string, readonly number[]>>> {
  const seconds = { catalog: [] as number[], order: [] as number[], frontend: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    reportStep('code loading round', round, rounds);
    for (const [service, samples] of Object.entries(seconds)) {
      const command = ['-c', 'PORT=none "$0" "$1"; times', process.execPath, `apps/${service}/bundle/main.js`];
      const { stdout, stderr } = await promisify(execFile)('sh', command, { cwd: thisCheckout });
      if (!stderr.includes('PORT=none'))
        throw new Error(`${service} ended before it read its configuration: ${stderr}`);
      // The last two durations in the output are the user and system CPU time of the shell's child processes.
      const times = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
      samples.push(times.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0));
    }
  }
  return seconds;
}

/** Runs `npm start` repeatedly on one folder, which is empty at first, and then measures idle memory use. */
export async function measureStarts(
  rounds: number,
): Promise<{ opening: readonly number[]; idleMegabytes: readonly number[]; idleSeconds: number }> {
  const dataDir = await newFolder('toystore-bench-');
  const port = String(await findFreeBasePort());
  const opening: number[] = [];
  let idleMegabytes: readonly number[] = [];
  for (let round = 1; round <= rounds; round++) {
    reportStep('store start', round - 1, rounds);
    const startedAtMs = performance.now();
    const args = ['start', '--', '--port', port, '--data-dir', dataDir];
    await whileOpen({ command: 'npm', args, cwd: thisCheckout }, async (npm) => {
      opening.push((performance.now() - startedAtMs) / 1000);
      if (round < rounds) return;
      await sleep(idleSeconds * 1000);
      idleMegabytes = childrenOf(npm).flatMap(childrenOf).map(residentMegabytesOf);
    });
  }
  rmSync(dataDir, { recursive: true });
  return { opening, idleMegabytes, idleSeconds };
}
