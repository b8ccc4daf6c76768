import { expect, it } from '@jest/globals';
import { jobsLeaseMs } from '../../engines/engine-options.js';
import { postgres } from '../../engines/postgres/postgres.js';
import { type GroupParts, observerChecks } from './assemble-group.js';
import { configOf, type GroupDeclaration } from './group-declaration.js';

const members = [{ id: 'a', url: 'http://a.invalid', priority: 1 }];
const engine = postgres('postgres://database.invalid/app');
const declared: GroupDeclaration = {
  options: { name: 'main', nodeId: 'a', members, dataDir: 'unused', auth: 'none', engine },
  seed: 1,
  isStandalone: false,
  basePath: '',
};

it('applies both a base path and the lease for jobs', () => {
  const config = configOf({ ...declared, basePath: '/api', onlyJobs: { hasJobs: true } });

  expect([config.self.url, config.sharedLog?.leaseMs]).toEqual(['http://a.invalid/api', jobsLeaseMs]);
});

it('has a built-in fitness check on PostgreSQL only in an application without an HTTP server', () => {
  const parts = { applicationCheck: {} } as GroupParts;

  expect(observerChecks(declared, parts)).toEqual([]);
  expect(observerChecks({ ...declared, isStandalone: true }, parts)).toEqual([parts.applicationCheck]);
});
