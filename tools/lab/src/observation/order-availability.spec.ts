import { describe, expect, it } from '@jest/globals';
import { withOrderAvailability } from './order-availability.js';
import type { ServicePeer } from './service-peers.js';
import { reportStatus, unobserved, type StatusReport } from './status-report.js';

type Role = 'leader' | 'follower' | 'dead' | 'silent';

function store(roles: { order: readonly Role[]; catalog: readonly Role[] }): StatusReport {
  return reportStatus(
    (['order', 'catalog'] as const).flatMap((kind) =>
      roles[kind].map((role, offset) => ({
        supervised: {
          name: `${kind}-${offset + 1}`,
          pid: null,
          state: role === 'silent' || role === 'dead' ? role : ('running' as const),
          spec: { kind, url: '' },
        },
        observation: role === 'silent' || role === 'dead' ? unobserved : { ...unobserved, role, term: 3 },
      })),
    ),
  );
}

/** Returns a peer lookup in which every process gives this response. */
function respondingWith(status: number, response: unknown): (name: string) => ServicePeer {
  const request = async () => ({ status, headers: {}, body: Buffer.from(JSON.stringify(response)) });
  return (name) => ({ spec: { name }, transport: { request } }) as unknown as ServicePeer;
}

const healthy = { order: ['leader', 'follower', 'follower'], catalog: ['leader'] } as const;
const unfit = { fit: false, why: 'the catalog did not answer within 1000 ms' };

describe("the status report's explanation of why the store cannot accept orders", () => {
  it.each<[string, Parameters<typeof store>[0], string]>([
    [
      'most order replicas are dead',
      { ...healthy, order: ['follower', 'dead', 'dead'] },
      'no order replica is the leader, and 1 of 3 responds',
    ],
    [
      'the catalogs do not reach each other',
      { ...healthy, catalog: ['follower', 'follower', 'follower'] },
      'no catalog is the leader, and 3 of 3 respond',
    ],
    [
      'the catalog is dead, although the order leader may only be unreachable',
      { order: ['silent'], catalog: ['dead'] },
      'no catalog is the leader, and 0 of 1 respond',
    ],
    [
      'no process reaches the catalog',
      healthy,
      'order-1 leads the order replicas but cannot reach the catalog (the catalog did not answer within 1000 ms)',
    ],
  ])('names the service that has no leader or cannot be reached when %s', async (_, roles, why) => {
    const { ordersRefused } = await withOrderAvailability(store(roles), respondingWith(200, unfit));

    expect(ordersRefused).toBe(why);
  });

  it('is reported as unknown when one of the unreachable replicas may be the leader', async () => {
    const report = await withOrderAvailability(
      store({ ...healthy, order: ['follower', 'silent', 'silent'] }),
      respondingWith(200, unfit),
    );

    expect(report).not.toHaveProperty('ordersRefused');
    expect(report.ordersUnknown).toBe('no leader was found, but 2 of 3 order replicas could not be queried');
  });

  it.each([
    ['a leader that reaches the catalog', respondingWith(200, { fit: true, why: null })],
    ['a leader that responds to the query with an error', respondingWith(500, {})],
  ])('is omitted if the order leader reports no problem: %s', async (_, peer) => {
    expect(await withOrderAvailability(store(healthy), peer)).not.toHaveProperty('ordersRefused');
  });
});
