import { expect, it } from '@jest/globals';

import { ManualScheduler } from '../testing/manual-scheduler.js';
import type { LeadershipProof } from './leadership-proof.js';
import { LeaseAuthority } from './lease-authority.js';

it('sends the digest of a busy key again once the instance has acknowledged the last differing change', async () => {
  const [session, key] = [`${'a'.repeat(32)}.1`, 'toys/tux'] as const;
  const leader = new LeaseAuthority(1, { ageMs: async () => 0 } as LeadershipProof, new ManualScheduler(), 10_000);
  const poll = (sequence: number) => leader.handle({ kind: 'poll', session, acknowledged: [{ key, sequence }] });
  const { grant } = (await leader.handle({ kind: 'register', session })) as { grant: number };
  await leader.handle({ kind: 'heartbeat', holder: { session, grant }, open: [] });

  for (const digest of ['old', 'old', 'new', 'new'])
    void leader.handle({ kind: 'tell', keys: [key], digests: { [key]: digest }, ended: [], session: undefined });

  expect(await poll(1)).toMatchObject({ invalidations: [{ key, sequence: 4, digest: undefined }] });
  expect(await poll(2)).toMatchObject({ invalidations: [{ key, sequence: 4, digest: 'new' }] });
});
