import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { FleetReport, RunReport } from '@toystore/report';

const client = fileURLToPath(new URL('../../../../../apps/client/dist/main.js', import.meta.url));
/** The request limit of each shopper. It is too high to be reached during a run. */
const requestsOfEach = 50_000;

export interface Shopping {
  readonly url: string;
  readonly clients: number;
  readonly prob: number;
  readonly seconds: number;
  readonly seed: number;
  readonly stop: AbortSignal;
}

/** The shoppers could not use the store. The message contains their error output. */
export class ShoppingFailedError extends Error {
  override readonly name = 'ShoppingFailedError';
}

/**
 * Runs shoppers in a separate process, which verifies every order before it exits. The signal stops them early, like
 * Ctrl-C, and the result may then be empty. Rejects with a {@link ShoppingFailedError} if they could not shop.
 */
export async function runShoppers({ url, stop, ...workload }: Shopping): Promise<readonly RunReport[]> {
  const options = Object.entries({ ...workload, requests: requestsOfEach, url });
  const args = [...options.flatMap(([name, value]) => [`--${name}`, String(value)]), '--no-out', '--json'];
  // The child has its own process group, so that Ctrl-C reaches it only once, through `stop`.
  const child = spawn(process.execPath, [client, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
    windowsHide: true,
  });
  const interrupt = (): void => void child.kill('SIGINT');
  stop.addEventListener('abort', interrupt, { once: true });
  if (stop.aborted) interrupt();
  try {
    const [output, errorOutput] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    const report = output === '' ? undefined : (JSON.parse(output) as FleetReport | { readonly error: object });
    if (report !== undefined && 'runs' in report) return report.runs;
    // The load generator prints no results if it is stopped while it is still starting.
    if (stop.aborted) return [];
    throw new ShoppingFailedError(`The shoppers failed, so there is no report. ${errorOutput.trim()}`);
  } finally {
    stop.removeEventListener('abort', interrupt);
  }
}
