import { expect, it } from '@jest/globals';
import { chooseSuccessor } from './choose-successor.js';

it.each([
  ['passes over a member that has not yet read its jobs', true, 'unknown', undefined],
  ['without jobs need not publish any', false, 'unknown', 'b'],
] as const)('a slow leader %s', (_, hasJobs, leaderJobs, successor) => {
  const reports = [
    { id: 'a', url: 'http://a.invalid', peers: [], priority: 1, canLead: false, serverReadMs: 2000 },
    { id: 'b', url: 'http://b.invalid', peers: [], priority: 1, canLead: true, serverReadMs: 1, leaderJobs },
  ];

  expect(chooseSuccessor('a', { reports, memberCount: 2, busyMs: 0, hasJobs })?.id).toBe(successor);
});

it.each([
  ['declared', 'b'],
  ['missing', undefined],
] as const)('a distant member may succeed unless a quick one lacks the jobs: %s', (leaderJobs, successor) => {
  const member = { url: 'http://a.invalid', peers: [], priority: 1, canLead: false, leaderJobs: 'declared' } as const;
  const reports = [
    { ...member, id: 'a', serverCallMs: 2000, serverReadMs: 2000 },
    { ...member, id: 'b', serverCallMs: 310, serverReadMs: 310, canLead: true },
    { ...member, id: 'c', leaderJobs },
  ];

  expect(chooseSuccessor('a', { reports, memberCount: 3, busyMs: 0, hasJobs: true })?.id).toBe(successor);
});
