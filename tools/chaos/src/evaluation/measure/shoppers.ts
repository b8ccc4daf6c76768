import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { FleetReport, RunReport } from '@toystore/report';

const client = fileURLToPath(new URL('../../../../../apps/client/dist/main.js', import.meta.url));
/** More than anybody makes in the time that a run takes. */
const requestsOfEach = 50_000;

export interface Shopping {
  readonly url: string;
  readonly clients: number;
  readonly prob: number;
  readonly seconds: number;
  readonly seed: number;
  readonly stop: AbortSignal;
}

/** The store took nobody in; its message says what the shoppers said. */
export class ShoppingFailedError extends Error {
  override readonly name = 'ShoppingFailedError';
}

/**
 * Lets shoppers loose in a process of their own, who verify every order before they leave. The signal ends them early, as
 * Ctrl-C does; what they tell then may be nothing. Rejects with a {@link ShoppingFailedError} when they could not shop.
 */
export async function letShop({ url, clients, prob, seconds, seed, stop }: Shopping): Promise<readonly RunReport[]> {
  const numbers = Object.entries({ clients, prob, seconds, seed, requests: requestsOfEach });
  const args = [
    ...numbers.flatMap(([name, value]) => [`--${name}`, String(value)]),
    '--url',
    url,
    '--no-out',
    '--json',
  ];
  // In a group of its own: Ctrl-C in the terminal reaches it through `stop`, once.
  const child = spawn(process.execPath, [client, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
    windowsHide: true,
  });
  const interrupt = (): void => void child.kill('SIGINT');
  stop.addEventListener('abort', interrupt, { once: true });
  if (stop.aborted) interrupt();
  try {
    const [output, complaints] = await Promise.all([textOf(child.stdout), textOf(child.stderr), ended(child)]);
    const report = output === '' ? undefined : (JSON.parse(output) as FleetReport | { readonly error: object });
    if (report !== undefined && 'runs' in report) return report.runs;
    // Whoever is sent home on the way to the shop has nothing to tell.
    if (stop.aborted) return [];
    throw new ShoppingFailedError(`The shoppers failed, so there is no report. ${complaints.trim()}`);
  } finally {
    stop.removeEventListener('abort', interrupt);
  }
}

async function textOf(stream: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks).toString('utf8');
}

function ended(child: ReturnType<typeof spawn>): Promise<void> {
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', () => resolve());
  });
}
