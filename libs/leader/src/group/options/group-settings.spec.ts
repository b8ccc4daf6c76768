import { networkInterfaces } from 'node:os';
import { describe, expect, it } from '@jest/globals';
import type { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { completeGroup, type GroupSettings } from './group-settings.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';

const members = 'a=http://10.0.0.1:3000, b=http://10.0.0.2:3000/api';

describe('completeGroup, which fills in the omitted options of a leader election group,', () => {
  it('reads all group settings from environment variables', () => {
    const secret = 'correct horse battery'.replaceAll(' ', '-');

    const group = completeGroup(
      { name: 'main' },
      { LEADER_MEMBERS: members, LEADER_NODE_ID: 'b', LEADER_DATA_DIR: '/var/lib/leader', LEADER_SECRET: secret },
    );

    expect(group).toMatchObject({
      nodeId: 'b',
      members: [
        { id: 'a', url: 'http://10.0.0.1:3000', priority: 1 },
        { id: 'b', url: 'http://10.0.0.2:3000/api', priority: 1 },
      ],
      dataDir: '/var/lib/leader',
      isClosed: false,
    });
  });

  it('prefers explicit options to the environment, and has defaults for the rest', () => {
    const settings = { name: 'main', members: [{ id: 'x', url: 'http://x', priority: 7 }] };

    const group = completeGroup(settings, { LEADER_MEMBERS: members });

    expect(group).toMatchObject({
      nodeId: 'x',
      members: settings.members,
      dataDir: 'data/leader-x',
      auth: 'none',
      isClosed: true,
    });
  });

  it('defaults nodeId to the member whose id is the host name', () => {
    expect(completeGroup({ name: 'main', members }, {}, 'b').nodeId).toBe('b');
  });

  it('does not require a nodeId for an observer', () => {
    const command = completeGroup({ name: 'main', members }, { LEADER_OBSERVER: 'true' }, 'elsewhere');

    expect(command).toMatchObject({ observer: true, nodeId: 'a' });
    expect(() => completeGroup({ name: 'main', members }, { LEADER_OBSERVER: 'yes' })).toThrow(
      'LEADER_OBSERVER: must be true or false, got "yes"',
    );
  });

  const rejected: [string, GroupSettings, RegExp][] = [
    ['no members', { name: 'main' }, /^members: set this option or LEADER_MEMBERS, .* For a single process/],
    [
      'a member list without a nodeId for this process',
      { name: 'main', members },
      /^nodeId: set this option or LEADER_NODE_ID to one of a, b/,
    ],
    [
      'an invalid member list',
      { name: 'main', members: 'a' },
      /^members: must be a comma-separated list of ID=URL, got "a"/,
    ],
  ];
  it.each(rejected)('reports what is wrong with invalid options: %s', (_, settings, why) => {
    let problems: readonly string[] = [];

    try {
      completeGroup(settings, {}, 'elsewhere');
    } catch (error) {
      ({ problems } = error as InvalidOptionsError);
    }

    expect(problems).toEqual([expect.stringMatching(why)]);
  });
});

describe('sharedSecret', () => {
  const call = { method: 'GET', path: '/leader/status', body: Buffer.alloc(0) };
  const { sign, verify } = sharedSecret('0123456789abcdef');

  it('accepts what was signed with the same secret, and nothing else', () => {
    const headers = sign({ ...call, receiver: 'b' });

    expect(() => verify?.({ ...call, headers })).not.toThrow();
    expect(() => verify?.({ ...call, headers: {} })).toThrow('missing');
    expect(() =>
      verify?.({ ...call, headers: sharedSecret('0123456789abcdeF').sign({ ...call, receiver: 'b' }) }),
    ).toThrow();
  });

  it('rejects a secret that is easily guessed', () => {
    expect(() => sharedSecret('secret')).toThrow('16–512 visible ASCII characters');
  });
});

describe('the default address of an instance whose log is on PostgreSQL or etcd', () => {
  it('is the IP address in a Kubernetes pod, and the host name elsewhere', () => {
    const settings = { name: 'main', engine: { kind: 'sharedLog' } } as never;
    const urlIn = (environment: Record<string, string>) => completeGroup(settings, environment, 'pod').members[0]?.url;
    const own = Object.values(networkInterfaces())
      .flat()
      .find((each) => each?.family === 'IPv4' && !each.internal);

    expect(urlIn({})).toBe('http://pod:3000');
    expect(urlIn({ KUBERNETES_SERVICE_HOST: '127.0.0.1' })).toBe(`http://${own?.address ?? 'pod'}:3000`);
  });
});
