import { describe, expect, it } from '@jest/globals';
import type { Leader, LeaderDirectory } from '@quorumkit/leader';
import { GroupConnection } from './group-connection.js';

const member = (number: number, host = `host-${number}`): Leader => ({
  id: `order-${number}`,
  url: `http://${host}`,
  term: 1,
});

/** A connection to the configured members 1 and 2. `closed` lists the URLs of the transports that were closed. */
function setUp() {
  const closed: string[] = [];
  const subscribers: ((leader: Leader | undefined) => void)[] = [];
  const announce = (leader: Leader | undefined): void => subscribers.forEach((subscriber) => subscriber(leader));
  const directory = {
    call: () => undefined,
    members: () => [member(1), member(2)],
    leader$: () => ({ subscribe: subscribers.push.bind(subscribers) }),
    close: async () => void closed.push('directory'),
  } as unknown as LeaderDirectory;
  const group = new GroupConnection(directory, ({ url }) => ({
    transport: { request: () => Promise.reject(new Error('unused')), close: async () => void closed.push(url) },
    client: { url },
  }));
  return { group, announce, closed };
}

describe('GroupConnection', () => {
  it('keeps one client for a leader that joined the group after this process was started', () => {
    const { group } = setUp();

    const client = group.replica(member(4));

    expect(client.url).toBe('http://host-4');
    expect(group.replica(member(4))).toBe(client);
  });

  it('connects again to a member whose address has changed, and closes only its old transport', () => {
    const { group, closed } = setUp();
    group.replica(member(1));
    group.replica(member(2));

    expect(group.replica(member(2, 'moved')).url).toBe('http://moved');
    expect(closed).toEqual(['http://host-2']);
  });

  it('closes the oldest transport when it connects to a 17th member, and opens it again on demand', () => {
    const { group, closed } = setUp();
    const first = group.replica(member(1));

    for (let number = 2; number <= 17; number++) group.replica(member(number));

    expect(closed).toEqual(['http://host-1']);
    expect(group.replica(member(1))).not.toBe(first);
  });

  it('names the first member as the last leader until it finds one, and the previous leader while none is known', () => {
    const { group, announce } = setUp();
    expect(group.lastLeader.id).toBe('order-1');

    announce(member(2));
    announce(undefined);

    expect(group.lastLeader.id).toBe('order-2');
  });

  it('closes the directory and every transport at shutdown', async () => {
    const { group, closed } = setUp();
    group.replica(member(1));
    group.replica(member(2));

    await group.onApplicationShutdown();

    expect(closed).toEqual(['directory', 'http://host-1', 'http://host-2']);
  });
});
