import type { GroupConfig } from '../options/parse-group-options.js';
import { IdentityFile } from '../identity/identity-file.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import type { GroupCalls } from './group-calls.js';

/**
 * The timeout for asking whether a running member already uses this process's data directory. It is generous, because
 * without a response, a one-off script would try to start as that member.
 */
const requestTimeoutMs = 5000;

/**
 * Returns the URL of the running process that uses this member's data directory, if that process has an HTTP server.
 * The calling process, which has no HTTP server, is then a script that runs alongside the member, and not the member
 * itself.
 *
 * The process is found through the data directory and not through the member's URL, because a different application
 * with a group of the same name may be listening at that URL.
 */
export async function colocatedMember(
  { name, nodeId, self, dataDir }: GroupConfig,
  calls: Pick<GroupCalls, 'status'>,
): Promise<string | undefined> {
  const { bootId, url } = (await new IdentityFile(nodeFileOps, dataDir, name).read(nodeId)) ?? {};
  if (bootId === undefined || url === undefined) return undefined;
  const reply = await calls.status({ ...self, url }, requestTimeoutMs);
  const isSameProcess = reply.kind === 'status' && reply.status.bootId === bootId && reply.status.standalone === false;
  return isSameProcess ? url : undefined;
}
