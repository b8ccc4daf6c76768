import type { RunnableJob } from '../ownership/own-attempts.js';

export interface Declaration extends RunnableJob {
  /** True while the application has deleted the job from its `SchedulerRegistry`. */
  readonly isDeleted: boolean;
}

interface Entry {
  readonly name: string;
  readonly job: Declaration;
  readonly isRecorded: boolean;
}

/**
 * The jobs in this process's code. A job that is deleted from the `SchedulerRegistry` counts as undeclared. The
 * registry emits no events, so `recorded` and `unrecorded` are as of the last use of `current` or `refresh`.
 */
export class JobDeclarations {
  /** The declared jobs whose runs are recorded in the replicated log. */
  readonly recorded = new Map<string, RunnableJob>();
  /** The names of the declared jobs with `record: false`. */
  readonly unrecorded = new Set<string>();
  private readonly all: Entry[] = [];
  private declared: readonly Entry[] = [];
  private hasChanged = false;

  /** @param isStopping - `ScheduleModule` empties the registry during a shutdown, which must not count as deletion. */
  constructor(private readonly isStopping: () => boolean) {}

  add(name: string, job: Declaration, { isRecorded }: Pick<Entry, 'isRecorded'>): void {
    this.all.push({ name, job, isRecorded });
    this.adoptChanges();
  }

  get isEmpty(): boolean {
    return this.all.length === 0;
  }

  /** Whether a recorded job has this name. A deleted job keeps its name, because it can be added again. */
  isTaken(name: string): boolean {
    return this.all.some((each) => each.isRecorded && each.name === name);
  }

  /** The jobs that are declared at this moment, by name. */
  get current(): ReadonlyMap<string, Declaration> {
    this.adoptChanges();
    return new Map(this.declared.map(({ name, job }) => [name, job]));
  }

  get deleted(): readonly string[] {
    const { current } = this;
    return this.all.flatMap(({ name }) => (current.has(name) ? [] : name));
  }

  /** Returns whether a job was added or deleted since the last call. */
  refresh(): boolean {
    this.adoptChanges();
    const { hasChanged } = this;
    this.hasChanged = false;
    return hasChanged;
  }

  private adoptChanges(): void {
    if (this.isStopping()) return;
    const declared = this.all.filter(({ job }) => !job.isDeleted);
    if (declared.length === this.declared.length && declared.every((each, at) => each === this.declared[at])) return;
    this.declared = declared;
    this.hasChanged = true;
    this.recorded.clear();
    this.unrecorded.clear();
    for (const { name, job, isRecorded } of declared)
      if (isRecorded) this.recorded.set(name, job);
      else this.unrecorded.add(name);
  }
}
