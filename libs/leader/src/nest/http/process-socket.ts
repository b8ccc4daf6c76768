import { once } from 'node:events';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inBackground } from '../../primitives/tracing.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { macsOf } from '../../wire/signing/derived-macs.js';

/**
 * The header with the boot id of the process that a forwarded request is meant for. Other processes may share its URL.
 */
export const colocatedHeader = 'x-leader-forwarded-beside';
/** The header with which a request on a local socket proves knowledge of the group's secret. See `socketProofs`. */
export const socketProofHeader = 'x-leader-socket-proof';

const keyPurpose = 'process socket';
const namePrefix = 'quorumkit-';

/**
 * Returns the path of the local socket that reaches one specific process, even if other processes share its port. On
 * Linux and Windows, the name disappears with the process. On other systems, an empty file may remain.
 */
export function processSocketOf(bootId: string): string {
  const name = namePrefix + bootId;
  if (process.platform === 'linux') return `\0${name}`;
  return process.platform === 'win32' ? `\\\\.\\pipe\\${name}` : join(tmpdir(), name);
}

/** Returns whether the process runs on this machine and is listening on its local socket. */
export async function isColocated(bootId: string): Promise<boolean> {
  const socket = inBackground(() => connect({ path: processSocketOf(bootId) }));
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/**
 * Returns the values that prove knowledge of the group's secret on the socket of one process. A caller sends the first
 * value, and the process accepts any of them. The secret itself is not sent, because any local process can take over
 * the name of a closed socket. The list is empty if the group has no key.
 */
export function socketProofs(auth: CallAuthenticator | 'none', bootId: string): readonly string[] {
  return macsOf(auth, keyPurpose, bootId);
}

/**
 * Returns the headers that a request needs to be accepted on `socketPath`, which must be a result of `processSocketOf`.
 */
export function socketHeaders(auth: CallAuthenticator | 'none', socketPath: string): Record<string, string> {
  const bootId = socketPath.slice(socketPath.lastIndexOf(namePrefix) + namePrefix.length);
  const [proof] = socketProofs(auth, bootId);
  return { [colocatedHeader]: bootId, ...(proof !== undefined && { [socketProofHeader]: proof }) };
}
