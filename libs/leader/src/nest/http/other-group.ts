import type { HostedGroup } from '../hosting/hosted-group.js';
import { problemException } from './problem-details.js';

/**
 * Rejects a mutating call that is meant for another group. Peer messages are checked by the transport instead, because
 * it knows their sender.
 *
 * @param sender - The value of the `x-leader-group` header, which identifies the caller's group.
 */
export function rejectOtherGroup(group: HostedGroup | undefined, sender: unknown, method: string): void {
  if (sender === undefined) return;
  group?.census?.called(sender);
  const other = group?.peerIdentities?.called('a caller from outside', sender, undefined);
  // A GET from another group is served, because it changes nothing and its response identifies this group.
  if (other === undefined || method === 'GET') return;
  const detail = `The call is meant for group ${other.theirs}, but this is ${group?.config.nodeId} of group ${other.own}. Nothing was done; correct the URL.`;
  throw problemException(409, detail, { title: 'Another group' });
}
