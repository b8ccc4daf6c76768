import { InvalidOptionsError } from '../primitives/errors/leader-errors.js';
import { type Ranges, groupNameProblems, rangeProblems, withDefaults } from '../primitives/option-checks.js';
import { membersProblems } from '../group/options/parse-group-options.js';
import type { LeaderDirectoryOptions } from './directory-options.js';

export type DirectorySettings = Required<LeaderDirectoryOptions>;

const ranges = {
  heartbeatIntervalMs: [0, 60_000, 3000],
  pollIntervalMs: [5, 1000, 25],
  probeTimeoutMs: [10, 10_000, 250],
  nominationIntervalMs: [50, 60_000, 250],
  attemptTimeoutMs: [0, 600_000, 1500],
  callsMax: [1, 1_000_000, 16_384],
} satisfies Partial<Ranges<keyof LeaderDirectoryOptions>>;

const addressesMax = 31;

/**
 * Validates the options and fills in the defaults.
 *
 * @throws `InvalidOptionsError` if the options are invalid. The error lists all problems.
 */
export function parseDirectoryOptions(options: LeaderDirectoryOptions): DirectorySettings {
  const numbers = withDefaults(ranges, options);
  const problems = [
    ...groupNameProblems('group', options.group),
    ...(options.addresses === undefined
      ? membersProblems(options.members ?? [])
      : addressesProblems(options.addresses, options.members)),
    ...rangeProblems(ranges, numbers),
  ];
  if (problems.length > 0) throw new InvalidOptionsError(`LeaderDirectory of group ${options.group}`, problems);
  const members = (options.members ?? []).map((member) =>
    Object.freeze({ ...member, url: member.url.replace(/\/$/, '') }),
  );
  return Object.freeze({
    group: options.group,
    members,
    addresses: (options.addresses ?? []).map((url) => url.replace(/\/$/, '')),
    auth: options.auth,
    trace: options.trace ?? (() => undefined),
    ...numbers,
  });
}

function addressesProblems(addresses: readonly string[], members: readonly unknown[] | undefined): readonly string[] {
  const isUsable = (url: string): boolean => URL.canParse(url) && /^https?:$/.test(new URL(url).protocol);
  return [
    ...(members === undefined ? [] : ['addresses: set either addresses or members, not both']),
    ...(addresses.length >= 1 && addresses.length <= addressesMax
      ? []
      : [`addresses: must have 1–${addressesMax} entries, got ${addresses.length}`]),
    ...addresses
      .filter((url) => !isUsable(url))
      .map((url) => `addresses: ${JSON.stringify(url)} is not a valid http URL`),
  ];
}
