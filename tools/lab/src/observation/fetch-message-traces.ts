import { type MessageTrace, messageTracePath } from '@toystore/contracts';
import type { ServicePeer } from './service-peers.js';

const deadlineMs = 800;

/** Fetches each replica's last log entries and Raft messages. A replica that does not respond in time is omitted. */
export async function fetchMessageTraces(
  replicas: readonly ServicePeer[],
  sinceMs: number | undefined,
): Promise<readonly MessageTrace[]> {
  const path = sinceMs === undefined ? messageTracePath : `${messageTracePath}?since=${sinceMs}`;
  const responses = await Promise.all(
    replicas.map(async ({ transport }) => {
      try {
        const { status, body } = await transport.request({ method: 'GET', path, deadlineMs });
        return status === 200 ? [JSON.parse(body.toString('utf8')) as MessageTrace] : [];
      } catch {
        // The replica is dead, hanging or starting, which the lab page shows elsewhere.
        return [];
      }
    }),
  );
  return responses.flat();
}
