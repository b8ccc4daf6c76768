import { expect, it } from '@jest/globals';
import { jobsLeaseMs } from '../../engines/engine-options.js';
import { postgres } from '../../engines/postgres/postgres.js';
import { HostedGroup } from './hosted-group.js';

function unstartedGroup(): HostedGroup {
  const members = [{ id: 'a', url: 'http://a.invalid', priority: 1 }];
  const engine = postgres('postgres://database.invalid/app');
  return new HostedGroup({ name: 'main', nodeId: 'a', members, dataDir: 'unused', auth: 'none', engine });
}

it('applies a base path and the lease for jobs in either order', () => {
  const [first, second] = [unstartedGroup(), unstartedGroup()];

  first.usedOnlyForJobs({ hasJobs: true });
  first.servedBelow('/api');
  second.servedBelow('/api');
  second.usedOnlyForJobs({ hasJobs: true });

  for (const { config } of [first, second])
    expect([config.self.url, config.sharedLog?.leaseMs]).toEqual(['http://a.invalid/api', jobsLeaseMs]);
});

it('has a built-in fitness check on PostgreSQL only in an application without an HTTP server', () => {
  const [withHttp, standalone] = [unstartedGroup(), unstartedGroup()];

  standalone.isStandalone = true;

  expect([withHttp.objections().length, standalone.objections().length]).toEqual([0, 1]);
});
