import { describe, expect, it } from '@jest/globals';
import { findEarlierRelease } from './earlier-release.js';
import type { ServicePeer } from './service-peers.js';
import { reportStatus, unobserved } from './status-report.js';

interface Member {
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
    const { orders = [], isDown } = members[name] as Member;
    const request = async (): Promise<unknown> => {
      if (isDown) throw new Error('connection refused');
      return { status: 200, body: Buffer.from(JSON.stringify({ orders })) };
    };
    return { transport: { request } } as unknown as ServicePeer;
  };
  return (await findEarlierRelease(report, peer)).hasEarlierRelease;
}

describe('findEarlierRelease, which detects orders from releases before 0.2.0 by their missing cost', () => {
  it.each<[string, Record<string, Member>, boolean | undefined]>([
    ['has no orders', { catalog: {}, a: {} }, false],
    ['has the cost of its first order, even if it is 0', { a: { orders: [{ cost: 0 }] }, b: { isDown: true } }, false],
    ['lacks that cost on one replica', { a: { orders: [{ cost: 5 }] }, b: { orders: [{}] } }, true],
    ['has no responding order replica', { catalog: {}, a: { isDown: true } }, undefined],
  ])(
    'reports whether the first order lacks a cost on any replica, or undefined if none responds: a store that %s',
    async (_, members, expected) => {
      expect(await find(members)).toBe(expected);
    },
  );
});
