/** A decorated job or a handler, or with an `id`, one schedule of a handler. */
export interface JobTarget {
  readonly job: string;
  readonly id?: string | undefined;
}

/** The ASCII unit separator. Ids and the names of handlers contain no control characters. */
const separator = '\u001f';

/** Returns the key under which `JobLedger` stores a job, a handler or a schedule. */
export function recordName({ job, id }: JobTarget): string {
  return id === undefined ? job : job + separator + id;
}

export function targetOf(name: string): JobTarget {
  const at = name.indexOf(separator);
  return at < 0 ? { job: name } : { job: name.slice(0, at), id: name.slice(at + 1) };
}
