import type { GroupOptions } from '../../group/options/group-options.js';
import { type GroupConfig, parseGroupOptions } from '../../group/options/parse-group-options.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import type { MemberOptions } from '../../primitives/member.js';

/** What an application declares about one group. Together with the engine, it determines how the group is assembled. */
export interface GroupDeclaration {
  readonly options: GroupOptions & { readonly observer?: boolean; readonly lacksMembers?: boolean };
  /** The seed of the random election timeouts. */
  readonly seed: number;
  /** Whether the application has no HTTP server of its own. */
  readonly isStandalone: boolean;
  /** Whether the members call each other. */
  readonly needsCalls?: boolean;
  /** The prefix of the application's routes. All members run the same application, so it applies to their URLs too. */
  readonly basePath: string;
  /** Set if nothing but jobs depends on the leader, which lets the engine choose a longer lease. */
  readonly onlyJobs?: { readonly hasJobs: boolean } | undefined;
}

export function configOf({ options, seed, basePath, onlyJobs }: GroupDeclaration): GroupConfig {
  const { engine, members, joining, lead } = options;
  // A process without jobs that may lead evidently wants leader election, so it keeps the shorter default lease.
  const allowsLongLease = onlyJobs !== undefined && (onlyJobs.hasJobs || lead === false);
  const forJobs = allowsLongLease && engine?.kind === 'sharedLog' ? engine.forJobs : undefined;
  const withBasePath = (member: MemberOptions): MemberOptions =>
    basePath === '' || splitMemberUrl(member.url).path !== ''
      ? member
      : { ...member, url: member.url.replace(/\/$/, '') + basePath };
  return parseGroupOptions(
    {
      ...options,
      engine: forJobs ?? engine,
      members: members.map(withBasePath),
      joining: joining && withBasePath(joining),
    },
    seed,
  );
}
