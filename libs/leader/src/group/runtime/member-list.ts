import type { Member } from '@quorumkit/raft/internal';
import type { MemberOptions, GroupMember } from '../../primitives/member.js';

/**
 * The members with their addresses, which the Raft core stores without interpreting them.
 *
 * An address in this member's own options takes precedence over the one in the log. The log has the address that the
 * leader used at the time, and behind proxies each member may need a different one.
 */
export class MemberList {
  private members: readonly GroupMember[];
  private source: readonly Member[] | undefined;

  constructor(private readonly first: readonly MemberOptions[]) {
    this.members = first.map(({ id, url, priority }) => ({ id, url, priority, kind: 'voter' }));
  }

  get all(): readonly GroupMember[] {
    return this.members;
  }

  /** Updates the list from the Raft core's configuration. Returns false if that is unchanged since the last call. */
  update(source: readonly Member[]): boolean {
    if (source === this.source) return false;
    this.source = source;
    this.members = Object.freeze(
      source.map(({ id, kind, priority, context }) =>
        Object.freeze({ id, kind, priority, url: this.first.find((own) => own.id === id)?.url ?? context }),
      ),
    );
    return true;
  }
}
