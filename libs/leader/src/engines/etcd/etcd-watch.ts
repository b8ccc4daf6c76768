import { setTimeout as sleep } from 'node:timers/promises';
import { isTokenRejection } from './etcd-error.js';
import type { EtcdGateway } from './etcd-gateway.js';

/** The delay before an ended watch is restarted, in ms. It doubles after each watch that delivered no event. */
const restartDelayMs = { first: 100, longest: 5000 } as const;
/**
 * A watch is restarted after this long without data. A leader writes several times within this period, and if there is
 * no leader, a restart is cheap.
 */
const silenceMs = 30_000;

interface WatchResponse {
  readonly result?: {
    readonly events?: readonly object[];
    readonly canceled?: boolean;
    readonly cancel_reason?: string;
  };
  readonly error?: { readonly message?: string };
}

/**
 * Calls `changed` after each change of a key, until `signal` is aborted. The watch is restarted whenever etcd ends it
 * or stops sending data. Changes during a restart may be missed, so the callback is only a hint.
 */
export async function watchKey(
  gateway: EtcdGateway,
  key: string,
  changed: () => void,
  signal: AbortSignal,
): Promise<void> {
  let rest: number = restartDelayMs.first;
  while (!signal.aborted) {
    const { member } = gateway;
    try {
      for await (const line of member.lines('/v3/watch', { create_request: { key } }, { signal, silenceMs })) {
        const { result, error } = JSON.parse(line) as WatchResponse;
        const end = error?.message ?? (result?.canceled === true ? (result.cancel_reason ?? 'canceled') : undefined);
        // After an error or a cancellation, etcd keeps the response open but sends nothing more.
        if (end !== undefined) {
          if (isTokenRejection(end)) member.renewToken();
          break;
        }
        if (result?.events === undefined) continue;
        rest = restartDelayMs.first;
        changed();
      }
    } catch {
      // The error can be ignored, because followers also poll the log, and those reads report problems with the server.
    }
    await sleep(rest, undefined, { ref: false });
    rest = Math.min(2 * rest, restartDelayMs.longest);
  }
}
