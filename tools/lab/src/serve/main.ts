// The program behind the Nx targets `serve` and `watch`. Its argument is `watch`, a kind of service or a process name.
import 'reflect-metadata';
import { fileURLToPath } from 'node:url';
import { Interrupts } from '@toystore/contracts';
import { endProcess } from '../cli/end-process.js';
import { printFailure } from '../cli/output.js';
import { asFileError } from '../file-error.js';
import { LabError } from '../lab-error.js';

const checkout = fileURLToPath(new URL('../../../../', import.meta.url));
const log = (text: string): void => void process.stdout.write(`${text}\n`);
const [, , target = '', ...options] = process.argv;

const interrupts = new Interrupts({ onFirst: () => undefined });
process.on('SIGHUP', () => interrupts.hangUp());
// Writing to stdout fails when Nx has exited or the terminal was closed.
process.stdout.on('error', () => interrupts.hangUp());
const context = { checkout, log, signal: interrupts.signal };

try {
  if (options.length > 0)
    throw new LabError(
      'invalid-command',
      `nx serve does not accept ${options.join(' ')}. Put settings such as PORT=9000 in the environment or in .env.local.`,
    );
  if (target === 'watch') await (await import('./watch-sources.js')).watchSources(context);
  else await (await import('./serve.js')).serve(target, context);
} catch (error) {
  process.exitCode = printFailure({ json: false, stdout: log, stderr: log }, asFileError(error));
}
endProcess();
