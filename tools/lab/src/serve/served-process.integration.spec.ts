import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { announceBuild } from './build-output.js';
import { serveProcess } from './served-process.js';

/** Serves one script after the other, as if each had been built after the previous one ended. Returns the output. */
async function serveScripts(first: string, ...later: string[]): Promise<string> {
  const checkout = temporaryFolder();
  const entry = join(checkout, 'main.js');
  const stop = new AbortController();
  let output = '';
  const log = (text: string): void => {
    output += `${text}\n`;
    if (!text.includes('The process has ended')) return;
    const next = later.shift();
    if (next === undefined) return stop.abort();
    writeFileSync(entry, next);
    announceBuild(checkout);
  };
  writeFileSync(entry, first);
  await serveProcess({ name: 'reviews', kind: 'reviews', entry, env: {} }, { checkout, log, signal: stop.signal });
  return output;
}

describe('a process under nx serve', () => {
  const logged = (failure: string): string =>
    `console.log(JSON.stringify({ level: 'error', failure: new Error('${failure}').stack })); process.exit(1)`;

  it.each([
    ['an invalid setting', "console.error('PORT must be a number.'); process.exit(1)"],
    ['a port that is in use', logged('listen EADDRINUSE: address already in use')],
  ])('fails the task if its first run exits because of %s', async (_, script) => {
    await expect(serveScripts(script)).rejects.toThrow('reviews has failed (exit code 1)');
  });

  it.each([
    ['a broken injection', logged('Nest cannot resolve dependencies')],
    ['an error while its modules load', 'missingName'],
  ])('waits for the next build if its first run exits because of %s', async (_, script) => {
    const output = await serveScripts(script, "console.log('fixed'); process.exit(2)");

    expect(output).toMatch(/has ended \(exit code 1\)[^]*Restarting[^]*fixed/);
  });

  it('waits for the next build after it was killed, and after a later run has failed [needs POSIX signals]', async () => {
    const output = await serveScripts("process.kill(process.pid, 'SIGKILL')", 'process.exit(1)');

    expect(output).toMatch(/has ended \(SIGKILL\)[^]*Restarting[^]*has ended \(exit code 1\)/);
  });
});
