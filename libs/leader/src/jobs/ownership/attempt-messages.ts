import type { StoredRow } from '../core/job-record.js';
import { targetOf } from '../core/record-name.js';
import { quoted } from '../quoted.js';
import type { ReportedEnd } from './attempt-report.js';

export function describeLateOutcome({ dueAt, attempt }: StoredRow, { name, outcome }: ReportedEnd): string {
  const due = new Date(dueAt).toISOString();
  return `attempt ${attempt} of ${describeJob(name)} for ${due} ended as ${outcome} after a leader had recorded it as interrupted. The record is unchanged`;
}

export function describeLostStart(name: string, { dueAt, attempt }: StoredRow, outcome: string): string {
  const due = new Date(dueAt).toISOString();
  return `attempt ${attempt} of ${describeJob(name)} for ${due} ended as ${outcome}, but the server has lost the record of its start. The history may not show this outcome`;
}

export function describeJob(name: string): string {
  const { job, id } = targetOf(name);
  return `job ${quoted(job)}${id === undefined ? '' : ` (id ${quoted(id)})`}`;
}
