import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { appendNext, endOf } from '../../log-store/log-end.js';
import type { SharedLog, SharedLogEngine, StoredSnapshot } from '../../log-store/shared-log.js';
import { openUntraced } from '../../log-store/untraced-log.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import type { Claimant } from './log-record.js';

/** Jobs can be named at run time, so their list needs a limit. */
const namesMax = 1000;

export interface Program {
  readonly packageName: string;
  /** The path of the main script within the package, without its extension, if it is known. */
  readonly script?: string;
}

/** The application of this process. */
export interface Application {
  readonly program: Program | undefined;
  /** False with `lead: false`. */
  readonly mayLead: boolean;
  jobs(): readonly string[];
  /** Whether this process is a script that will observe the application at its URL, which follows this leader. */
  willObserve(leader: Claimant): Promise<boolean>;
  /** Resolves to undefined if the log shows no jobs yet. */
  lastLeaderJobs(log: SharedLog, snapshot: StoredSnapshot | undefined): Promise<readonly string[] | undefined>;
}

/** The group's log, as this process has opened it. */
interface OpenedLog {
  readonly log: SharedLog;
  readonly snapshot: StoredSnapshot | undefined;
  /** Undefined if the log is empty. */
  readonly lastLeader: Claimant | undefined;
}

/** What the members of a group have had in common. The lists only grow, so a member that was admitted stays admitted. */
interface OwnerRecord {
  /** Unset until a leader has added what the log shows of older releases. No process is refused before that. */
  readonly founder: { readonly packageName?: string | undefined } | undefined;
  readonly schemas: readonly string[];
  /** Only packages with jobs. */
  readonly packages: readonly string[];
  readonly jobs: readonly string[];
  /** 0.11.0 records only packages, and removes this field when it starts. */
  readonly programs?: readonly (Program & { readonly hasJobs: boolean })[];
}

const empty: OwnerRecord = { founder: undefined, schemas: [], packages: [], jobs: [] };

export class OtherApplicationError extends InvalidOptionsError {}

/**
 * Keeps an unrelated application out of a group whose name and tables it shares by default. The record is the last slot
 * of the log `<group>.owner`.
 */
export class GroupOwner {
  private log: SharedLog | undefined;
  private known = empty;
  private readonly seenJobs = new Set<string>();
  private queue: Promise<unknown> = Promise.resolve();
  private isClosed = false;

  constructor(
    private readonly engine: SharedLogEngine,
    private readonly group: string,
    private readonly application: Application,
  ) {}

  /**
   * Adds this process to the record, unless it is an observer. Of two applications that start concurrently on a new log,
   * only one is admitted.
   *
   * @throws OtherApplicationError
   */
  admit(opened: OpenedLog, { isObserver = false }: { readonly isObserver?: boolean }): Promise<void> {
    const { lastLeader } = opened;
    return this.update(async (stored) => {
      // A leader of an older release is not in the record, but its application is a member.
      if (stored.founder) this.rejectOtherSchema(union(stored.schemas, [lastLeader?.schema]));
      if (isObserver) return stored;
      const conflict = stored.founder && (await this.conflictWith(stored, opened));
      if (conflict === undefined) return this.withOwn(stored, { isFounder: lastLeader === undefined });
      if (lastLeader !== undefined && (await this.application.willObserve(lastLeader))) return stored;
      throw this.refusal(
        `${conflict.owner}. One leader could not run the jobs of both`,
        "Give this application's group its own name, as in LeaderModule.forRoot({ name: 'mailing', engine }). " +
          `If it is the same program, ${conflict.remedy} for one deployment. If it is a script, set LEADER_OBSERVER=true`,
      );
    });
  }

  /** Notes the names of jobs that the group's log contains. */
  saw(jobs: readonly string[]): void {
    for (const name of jobs) this.seenJobs.add(name);
  }

  /** Adds what the log shows to the record, so that a group that is already mixed keeps all its applications. */
  lead(earlierLeaders: readonly Claimant[]): void {
    const extend = (stored: OwnerRecord): OwnerRecord => ({
      ...this.withOwn(stored, { isFounder: true }),
      schemas: union(
        stored.schemas,
        earlierLeaders.map(({ schema }) => schema),
      ),
      jobs: union(stored.jobs, [...this.ownJobs(), ...this.seenJobs]),
    });
    const recording = this.queue.then(async () => {
      if (!isDeepStrictEqual(extend(this.known), this.known)) await this.update(extend);
    });
    // A failure is ignored, because the next leader repeats the write.
    this.queue = Promise.allSettled([recording]);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.log?.close();
  }

  private withOwn(
    { founder, schemas, packages, jobs, programs = [] }: OwnerRecord,
    { isFounder }: { readonly isFounder: boolean },
  ): OwnerRecord {
    const [{ program, mayLead }, own] = [this.application, this.ownJobs()];
    const packageName = program?.packageName;
    const entry = program && mayLead && { ...program, hasJobs: own.length > 0 };
    const isNew = entry && !programs.some((each) => isDeepStrictEqual(each, entry));
    return {
      founder: founder ?? (isFounder ? { packageName } : undefined),
      schemas: union(schemas, [this.engine.applicationSchema]),
      packages: union(packages, own.length > 0 ? [packageName] : []),
      jobs: union(jobs, own),
      programs: isNew ? [...programs, entry].slice(0, namesMax) : programs,
    };
  }

  /** A process that never leads runs no jobs, so its jobs compete with no others. */
  private ownJobs(): readonly string[] {
    return this.application.mayLead ? this.application.jobs() : [];
  }

  /** Describes the program whose jobs could not run alongside those of this one, if this one is certainly another. */
  private async conflictWith(
    { founder, packages, jobs, programs = [] }: OwnerRecord,
    { log, snapshot }: OpenedLog,
  ): Promise<{ readonly owner: string; readonly remedy: string } | undefined> {
    const [{ program }, own] = [this.application, this.ownJobs()];
    if (program === undefined || packages.length === 0 || own.every((name) => jobs.includes(name))) return undefined;
    const { packageName, script } = program;
    const siblings = programs.filter((each) => each.packageName === packageName);
    if (siblings.some((each) => each.script === script)) return undefined;
    if (packages.includes(packageName)) {
      // Without the name of a script that has jobs, this process may be the one that the record has admitted.
      const other = siblings.find((each) => each.hasJobs && each.script !== undefined);
      if (other === undefined || script === undefined || own.some((name) => jobs.includes(name))) return undefined;
      return {
        owner: `the script "${other.script}" of the package "${packageName}", and the script "${script}" has none of its jobs`,
        remedy: `keep its old path, or the name of one job such as "${jobs[0]}",`,
      };
    }
    if (packageName === founder?.packageName && siblings.length === 0) return undefined;
    const theirs = (await this.application.lastLeaderJobs(log, snapshot)) ?? jobs;
    const missing = theirs.find((name) => !own.includes(name));
    if (missing === undefined || own.every((name) => theirs.includes(name))) return undefined;
    return {
      owner: `the package "${packages[0]}", and the package "${packageName}" has other jobs and lacks "${missing}"`,
      remedy: "keep its old package name, or the names of all the leader's jobs,",
    };
  }

  private rejectOtherSchema(schemas: readonly string[]): void {
    const { engine, group } = this;
    const { applicationSchema: schema } = engine;
    if (schema !== undefined && engine.isSchemaSet !== true && !schemas.includes(schema))
      throw this.refusal(
        `an installation whose URL selects the schema "${schemas[0]}", but this URL selects "${schema}"`,
        `Give this installation its own tables, which start empty: postgres(url, { schema: 'quorumkit_${schema}' }). ` +
          `If both are one installation, confirm that with postgres(url, { schema: '${engine.tablesOf?.(group).schema}' })`,
      );
  }

  private refusal(owner: string, advice: string): OtherApplicationError {
    return new OtherApplicationError(`Group ${this.group}`, [
      `its log on ${this.engine.server} belongs to ${owner}. This process has not joined, and nothing was changed. ${advice}`,
    ]);
  }

  private async update(change: (stored: OwnerRecord) => OwnerRecord | Promise<OwnerRecord>): Promise<void> {
    const hasNothingToCompare = this.engine.applicationSchema === undefined && this.application.jobs().length === 0;
    if (hasNothingToCompare || this.isClosed) return;
    const log = (this.log ??= openUntraced(this.engine, `${this.group}.owner`));
    await log.open();
    for (;;) {
      const last = await endOf(log);
      const stored = { ...empty, ...parseJsonFields(Buffer.from(last.record).toString()) };
      const next = await change(stored);
      const text = JSON.stringify(next);
      const isStored =
        text === JSON.stringify(stored) || (await appendNext(log, last, randomUUID(), Buffer.from(text))) !== 'refused';
      if (isStored) return void (this.known = next);
    }
  }
}

function union(names: readonly string[], more: readonly (string | undefined)[]): readonly string[] {
  return [...new Set([...names, ...more.filter((name) => name !== undefined)])].slice(0, namesMax);
}
