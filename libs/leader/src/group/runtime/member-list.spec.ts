import { describe, expect, it } from '@jest/globals';
import type { ReplicaId } from '@quorumkit/raft';
import type { Member } from '@quorumkit/raft/internal';
import { MemberList } from './member-list.js';

const member = (id: string, context: string): Member => ({
  id: id as ReplicaId,
  kind: 'voter',
  priority: 1,
  storeId: 0,
  context,
});

describe('MemberList', () => {
  it('uses a member’s locally configured URL if there is one, and otherwise the URL in the replicated log', () => {
    const list = new MemberList([{ id: 'a', url: 'http://proxy-to-a', priority: 1 }]);

    const hasChanged = list.update([member('a', 'http://a-as-the-leader-sees-it'), member('d', 'http://d')]);

    expect([hasChanged, list.all.map(({ url }) => url)]).toEqual([true, ['http://proxy-to-a', 'http://d']]);
  });

  it('reports no change when it is updated with the same members', () => {
    const list = new MemberList([]);
    const members = [member('a', 'http://a')];

    expect([list.update(members), list.update(members)]).toEqual([true, false]);
  });
});
