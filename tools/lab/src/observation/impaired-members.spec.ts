import { describe, expect, it } from '@jest/globals';
import { statusTable } from '../cli/tables.js';
import { findImpairedMembers } from './impaired-members.js';
import { type ServiceStatus, type StatusReport, unobserved } from './status-report.js';

type Member = ServiceStatus['delays'] | 'down';

function reportOf(members: Member[]): StatusReport {
  const services = members.map((delays, offset): ServiceStatus => ({
    ...unobserved,
    name: `order-${offset + 1}`,
    kind: 'order',
    pid: null,
    url: `http://toys-${offset + 1}:8091`,
    ...(delays === 'down' ? { state: 'silent' } : { state: 'running', term: 1, delays }),
  }));
  const report = { leader: null, catalogLeader: null, services, cut: [] };
  return { ...report, ...findImpairedMembers(report) };
}

const lost = (...numbers: number[]) => ({ callsMs: Object.fromEntries(numbers.map((n) => [`order-${n}`, 3000])) });
const reads = (serverReadMs: number) => ({ serverReadMs });

describe('the impaired members in status', () => {
  it.each<[string, Member[], number[]]>([
    ['all is well', [undefined, undefined, undefined], []],
    ['one is down', [lost(3), lost(3), 'down'], []],
    ['one cannot be called', [lost(3), lost(3), {}], [3]],
    ['one cannot call', [lost(2, 3), {}, {}], [1]],
    ['one link is cut', [lost(2), lost(1), {}], [1, 2]],
    ['one stalls', [lost(2), { stallMs: 700 }, {}], [2]],
    ['one disk hangs', [{}, {}, { diskWaitMs: 9000 }], [3]],
    ['one reads slowly', [reads(900), reads(2), {}], [1]],
    ['the database is slow for all', [{ serverCallMs: 900 }, reads(800), reads(700)], []],
    ['one is quick by chance', [{}, reads(800), reads(700)], []],
    ['only commits are slow', [{ serverCallMs: 900, ...reads(1) }, reads(2), reads(1)], []],
  ])('are those to blame if %s', (_, members, expected) => {
    const { impaired = [] } = reportOf(members);

    expect(impaired.map(({ name }) => name)).toEqual(expected.map((n) => `order-${n}`));
  });

  it('are printed with their machine and the remedy', () => {
    expect(statusTable(reportOf([{}, { diskWaitMs: 9000 }]))).toContain(
      'order-2 on toys-2 has waited 9000 ms for its disk. Repair or replace',
    );
  });
});
