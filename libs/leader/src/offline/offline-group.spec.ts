import { expect, it } from '@jest/globals';
import type { LogIndex, Term } from '@quorumkit/raft';
import { decodeExport } from '../engines/moving/exported-state.js';
import { NoStateMachine } from '../group/replicated-log/no-state-machine.js';
import { encodeJobsEntry } from '../jobs/jobs-entry.js';
import { OfflineGroup } from './offline-group.js';

it('exports the job state of log entries and of a snapshot, as the last field', () => {
  const coverage = { has: ['report'], lacks: [] };
  const data = encodeJobsEntry({ term: 1, sequence: 1, changes: [], coverage });
  const entries = [{ kind: 'noop', index: 1 as LogIndex, term: 1 as Term, data } as const];
  const member = { group: 'main', term: 1, snapshot: undefined, parts: new Map(), entries };

  const exported = OfflineGroup.ofMember(member, new NoStateMachine('main')).export();
  const exportedAgain = OfflineGroup.ofExport(exported, new NoStateMachine('main')).export();

  const fields = Object.entries(JSON.parse(Buffer.from(decodeExport(exported).data).toString()) as object);
  expect(fields.at(-1)).toEqual(['jobs', expect.objectContaining({ coverage })]);
  expect(exportedAgain).toEqual(exported);
});
