import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import type { Claimant } from './log-record.js';

/**
 * Keeps a process of another environment from taking over a group whose database it shares by mistake. This is no
 * protection against an attacker, who could write to the log directly.
 *
 * @throws InvalidOptionsError if the last leader had a secret that this process does not accept
 */
export function rejectOtherSecret(
  { id, fingerprint }: Claimant,
  accepted: readonly string[],
  { group, server }: { readonly group: string; readonly server: string },
): void {
  if (fingerprint === undefined || accepted.includes(fingerprint)) return;
  throw new InvalidOptionsError(`Group ${group}`, [
    `its log on ${server} belongs to instances with ${accepted.length === 0 ? 'a secret, and this process has none' : 'another secret'} ` +
      `(last leader: ${id}). This process has not joined, and nothing was changed. If it belongs to another environment, ` +
      'give it its own database or group name. To rotate the secret, set LEADER_SECOND_SECRET to the old one. If the old ' +
      'secret is lost, stop all instances and start once with LEADER_REPLACE_SECRET=true. WARNING: on a restored copy of ' +
      "another environment's data, that runs the other environment's schedules, and its overdue one-off runs start " +
      'immediately. Also set LEADER_PAUSE_JOBS=true to start with all jobs paused',
  ]);
}
