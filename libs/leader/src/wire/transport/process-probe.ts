import { connect } from 'node:net';
import { lookUpHost } from '../../primitives/host-lookup.js';
import { inBackground } from '../../primitives/tracing.js';

export type ProbeResult =
  /**
   * No process serves the port. Either it refuses connections, or a proxy accepts each one and immediately drops it.
   */
  | 'gone'
  /** The connection was accepted and stayed open. */
  | 'alive'
  /** The attempt timed out or the host is unreachable, so the state of the process is unknown. */
  | 'unknown';

export interface ProbeOptions {
  readonly timeoutMs: number;
  /**
   * How long an accepted connection must stay open, in ms. The listening socket of a dying process can accept one last
   * connection that is reset a moment later. The port is then probed again.
   */
  readonly steadyMs: number;
  /** How many probe connections in a row must be dropped before the probed process counts as dead. */
  readonly attemptsMax: number;
}

export const defaultProbe: ProbeOptions = { timeoutMs: 200, steadyMs: 20, attemptsMax: 3 };

/** Opens a new TCP connection to check whether a process is listening at `url`. It sends no data. */
export async function probeProcess(url: string, options: ProbeOptions = defaultProbe): Promise<ProbeResult> {
  for (let attempt = 1; attempt <= options.attemptsMax; attempt++) {
    const result = await inBackground(() => tryConnect(url, options));
    if (result !== 'dropped') return result;
  }
  return 'gone';
}

function tryConnect(url: string, { timeoutMs, steadyMs }: ProbeOptions): Promise<ProbeResult | 'dropped'> {
  const { hostname, port, protocol } = new URL(url);
  return new Promise((resolve) => {
    const socket = connect({
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port) || (protocol === 'https:' ? 443 : 80),
      lookup: lookUpHost,
    });
    let connected = false;
    const end = (result: ProbeResult | 'dropped'): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(result);
    };
    let timer = setTimeout(() => end('unknown'), timeoutMs);
    socket.on('connect', () => {
      connected = true;
      clearTimeout(timer);
      timer = setTimeout(() => end('alive'), steadyMs);
    });
    socket.on('error', (error: NodeJS.ErrnoException) =>
      end(error.code === 'ECONNREFUSED' ? 'gone' : connected || error.code === 'ECONNRESET' ? 'dropped' : 'unknown'),
    );
    socket.on('close', () => end(connected ? 'dropped' : 'unknown'));
    socket.on('end', () => end('dropped'));
    socket.resume();
  });
}
