import { describe, expect, it } from '@jest/globals';
import { statusTable } from '../cli/tables.js';
import type { ProcessState } from '../supervision/process-state.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import { storeTopology } from '../topology/store-topology.js';
import { entriesBehind, reportStatus, unobserved, type Observation } from './status-report.js';

const topology = storeTopology({ basePort: 8080, dataDir: '/d', repoRoot: '/r' });

function service(
  name: string,
  over: { state?: ProcessState; role?: string; term?: number } = {},
): { supervised: SupervisedService; observation: Observation } {
  const spec = topology.find((candidate) => candidate.name === name);
  if (spec === undefined) throw new Error(`no ${name} in the topology`);
  const { state = 'running', role = null, term = null } = over;
  return {
    supervised: { name, state, pid: state === 'dead' ? null : 4711, spec },
    observation: { ...unobserved, role, term },
  };
}

describe('reportStatus', () => {
  it('names the leading replica and gives every process a row', () => {
    const report = reportStatus([
      service('catalog'),
      service('order-1', { role: 'follower', term: 3 }),
      service('order-3', { role: 'leader', term: 3 }),
      service('frontend'),
    ]);

    expect(report.leader).toBe('order-3');
    expect(report.services.map(({ name, kind, url }) => [name, kind, url])).toEqual([
      ['catalog', 'catalog', 'http://127.0.0.1:8082'],
      ['order-1', 'order', 'http://127.0.0.1:8091'],
      ['order-3', 'order', 'http://127.0.0.1:8093'],
      ['frontend', 'frontend', 'http://127.0.0.1:8080'],
    ]);
  });

  it('picks the leader with the higher term when a deposed leader still claims leadership', () => {
    const report = reportStatus([
      service('order-3', { role: 'leader', term: 3 }),
      service('order-2', { role: 'leader', term: 4 }),
    ]);

    expect(report.leader).toBe('order-2');
  });

  it.each<ProcessState>(['paused', 'dead'])('does not report a %s process as the leader', (state) => {
    expect(reportStatus([service('order-3', { state, role: 'leader', term: 9 })]).leader).toBeNull();
  });

  it('reports how far a replica is behind the commit index of its own group', () => {
    const applied = (name: string, appliedIndex: number | null, commitIndex = appliedIndex) => {
      const { supervised } = service(name);
      return { supervised, observation: { ...unobserved, appliedIndex, commitIndex } };
    };

    const { services } = reportStatus([
      applied('catalog', 900),
      applied('order-1', 40),
      applied('order-2', null),
      applied('order-3', 100, 101),
    ]);

    expect(services.map((row) => entriesBehind(row, services))).toEqual([0, 61, null, 1]);
  });

  it('never reports the catalog, which leads its own Raft group, as the leader of the order replicas', () => {
    expect(reportStatus([service('catalog', { role: 'leader', term: 9 })]).leader).toBeNull();
  });
});

describe('a member of the store that was there before an import', () => {
  it('is not counted as caught up, and does not make the others look behind', () => {
    const member = (name: string, groupId: string, index: number) => ({
      ...service(name),
      observation: { ...unobserved, groupId, commitIndex: index, appliedIndex: index },
    });

    const report = reportStatus([
      member('order-1', 'new', 5),
      member('order-2', 'new', 4),
      member('order-3', 'old', 90),
    ]);

    expect(report.services.map((each) => entriesBehind(each, report.services))).toEqual([0, 1, null]);
    expect(statusTable(report)).toContain('order-3 belongs to another store');
  });
});
