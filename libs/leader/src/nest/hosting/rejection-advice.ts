import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';

/** Returns advice on the usual cause when a member's URL responds with this status. */
export function adviceAbout(status: number, auth: CallAuthenticator | 'none'): string {
  if (status === 404)
    return (
      'Is this the URL of an application with LeaderModule and this group? If it serves everything below a path, the URL ends with it. ' +
      'What is excluded from a global prefix must be both of `leader` and `raft`, or neither.'
    );
  if (![401, 403, 429].includes(status)) return 'Nothing was taken from it.';
  if (auth === 'none')
    return 'This group has no secret that distinguishes its members from other clients, so a guard or a limit of that application applies to them too: set LEADER_SECRET on all members.';
  return auth.verify === undefined
    ? 'Do all members have the same auth, and does no other guard reject them?'
    : 'Do all members have the same auth?';
}
