/** Identifies a job by name or, with `id`, one of the schedules of a `@LeaderJob` handler. */
export interface JobTarget {
  readonly job: string;
  readonly id?: string | undefined;
}

/** Joins a `@LeaderJob` name and a schedule id. It is a control character, which neither of them can contain. */
const separator = '\u001f';

/** Returns the key in the replicated job state (`JobLedger`): the job's name, plus the schedule's id if any. */
export function recordName({ job, id }: JobTarget): string {
  return id === undefined ? job : job + separator + id;
}

export function targetOf(name: string): JobTarget {
  const at = name.indexOf(separator);
  return at < 0 ? { job: name } : { job: name.slice(0, at), id: name.slice(at + 1) };
}
