import autocannon from 'autocannon';
import { cpuMicrosOf } from './cpu-time.js';

export interface LoadOptions {
  readonly url: string;
  /** The id of the HTTP server's process, whose CPU time is measured. */
  readonly pid: number;
  readonly seconds: number;
  readonly connections: number;
  readonly headers?: Record<string, string>;
}

export interface LoadFigures {
  readonly requestsPerSecond: number;
  readonly cpuMicrosPerRequest: number;
}

/** Sends GET requests to one URL over keep-alive connections. Throws if any response is not a success. */
export async function loadGet({ url, pid, seconds, connections, headers = {} }: LoadOptions): Promise<LoadFigures> {
  const cpuBefore = cpuMicrosOf(pid);
  const result = await autocannon({ url, connections, duration: seconds, headers });
  const cpuAfter = cpuMicrosOf(pid);
  const successCount = result['2xx'];
  if (result.errors + result.non2xx > 0 || successCount === 0) {
    throw new Error(
      `${url}: ${result.errors} errors and ${result.non2xx} responses other than 2xx among ${successCount}; the figures would not be valid.`,
    );
  }
  return {
    requestsPerSecond: successCount / result.duration,
    cpuMicrosPerRequest: (cpuAfter - cpuBefore) / successCount,
  };
}
