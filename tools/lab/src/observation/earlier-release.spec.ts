import { describe, expect, it } from '@jest/globals';
import { findEarlierRelease } from './earlier-release.js';
import type { ServicePeer } from './service-peers.js';
import { reportStatus, unobserved } from './status-report.js';

interface Member {
  readonly role?: string;
  readonly commands?: number;
  readonly orders?: readonly { readonly cost?: number }[];
  readonly isDown?: boolean;
}

async function find(members: Readonly<Record<string, Member>>): Promise<boolean | undefined> {
  const report = reportStatus(
    Object.keys(members).map((name) => ({
      supervised: { name, pid: null, state: 'running', spec: { kind: name === 'catalog' ? name : 'order', url: '' } },
      observation: { ...unobserved, term: 1 },
    })),
  );
  const peer = (name: string): ServicePeer => {
    const { role = 'follower', commands = 5, orders = [], isDown } = members[name] as Member;
    const request = async ({ path }: { readonly path: string }): Promise<unknown> => {
      if (isDown) throw new Error('connection refused');
      const body = path === '/leader/status' ? { role, commands } : { orders };
      return { status: 200, body: Buffer.from(JSON.stringify(body)) };
    };
    return { transport: { request } } as unknown as ServicePeer;
  };
  return (await findEarlierRelease(report, peer)).hasEarlierRelease;
}

describe('findEarlierRelease, which detects whether an earlier release has run a store', () => {
  it.each<[string, Record<string, Member>, boolean | undefined]>([
    ['has no orders', { catalog: {}, a: {} }, false],
    ['recorded a cost for its first order, even a cost of 0', { a: { orders: [{ cost: 0 }] }, b: { isDown: true } }, false],
    ['has a process that is still starting', { catalog: { role: 'stopped', commands: 0 }, a: {} }, false],
    ['lacks the cost of its first order on one replica', { a: { orders: [{ cost: 5 }] }, b: { orders: [{}] } }, true],
    ['has a catalog of an earlier release', { catalog: { commands: 3 }, a: { orders: [{ cost: 5 }] } }, true],
    ['has no responding order replica', { catalog: {}, a: { isDown: true } }, undefined],
  ])('returns true, false or unknown as appropriate for a store that %s', async (_, members, expected) => {
    expect(await find(members)).toBe(expected);
  });
});
