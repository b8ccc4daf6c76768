import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { appendNext, endOf } from '../../log-store/log-end.js';
import type { SharedLog, SharedLogEngine } from '../../log-store/shared-log.js';
import { openUntraced } from '../../log-store/untraced-log.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import type { Claimant } from './log-record.js';

/** Jobs can be named at run time, so their list needs a limit. */
const namesMax = 1000;

/** The application of this process. */
export interface Application {
  readonly packageName: string | undefined;
  jobs(): readonly string[];
}

/** What the members of a group have had in common. The lists only grow, so a member that was admitted stays admitted. */
interface OwnerRecord {
  /** Unset until a leader has added what the log shows of older releases. No process is refused before that. */
  readonly founder: { readonly packageName?: string | undefined } | undefined;
  readonly schemas: readonly string[];
  /** Only packages with jobs. */
  readonly packages: readonly string[];
  readonly jobs: readonly string[];
}

const empty: OwnerRecord = { founder: undefined, schemas: [], packages: [], jobs: [] };

export class OtherApplicationError extends InvalidOptionsError {}

/**
 * Keeps an unrelated application out of a group whose name and tables it shares by default. The record is the last slot
 * of the log `<group>.owner`, which older releases neither read nor remove.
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
   * Adds this process to the record, unless it is an observer. Of two applications that start concurrently on a new
   * log, only one is admitted.
   *
   * @param lastLeader - Undefined if the group's log was empty before this call.
   * @throws OtherApplicationError
   */
  admit(lastLeader: Claimant | undefined, { isObserver = false }: { readonly isObserver?: boolean }): Promise<void> {
    return this.update((stored) => {
      // A leader of an older release is not in the record, but its application is a member.
      if (stored.founder) this.rejectOther({ ...stored, schemas: union(stored.schemas, [lastLeader?.schema]) });
      return isObserver ? stored : this.withOwn(stored, { isFounder: lastLeader === undefined });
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
      jobs: union(stored.jobs, [...this.application.jobs(), ...this.seenJobs]),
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
    { founder, schemas, packages, jobs }: OwnerRecord,
    { isFounder }: { readonly isFounder: boolean },
  ): OwnerRecord {
    const [{ packageName }, own] = [this.application, this.application.jobs()];
    return {
      founder: founder ?? (isFounder ? { packageName } : undefined),
      schemas: union(schemas, [this.engine.applicationSchema]),
      packages: union(packages, own.length > 0 ? [packageName] : []),
      jobs: union(jobs, own),
    };
  }

  private rejectOther({ founder, schemas, packages, jobs }: OwnerRecord): void {
    const { engine, group } = this;
    const { applicationSchema: schema, server } = engine;
    const [{ packageName }, own] = [this.application, this.application.jobs()];
    const reject = (owner: string, advice: string): never => {
      throw new OtherApplicationError(`Group ${group}`, [
        `its log on ${server} belongs to ${owner}. This process has not joined, and nothing was changed. ${advice}`,
      ]);
    };
    if (schema !== undefined && engine.isSchemaSet !== true && !schemas.includes(schema))
      reject(
        `an installation whose URL selects the schema "${schemas[0]}", but this URL selects "${schema}"`,
        `Give this installation its own tables, which start empty: postgres(url, { schema: 'quorumkit_${schema}' }). ` +
          `If both are one installation, confirm that with postgres(url, { schema: '${engine.tablesOf?.(group).schema}' })`,
      );
    const isKnown = packageName === undefined || packageName === founder?.packageName || packages.includes(packageName);
    if (!isKnown && packages.length > 0 && own.length > 0 && !own.some((name) => jobs.includes(name)))
      reject(
        `the package "${packages[0]}", and the package "${packageName}" has none of its jobs. One leader could not run the jobs of both`,
        "Give this application's group its own name, as in LeaderModule.forRoot({ name: 'mailing', engine }). " +
          `If the package was renamed, keep the name of one job, such as "${jobs[0]}", for one deployment`,
      );
  }

  private async update(change: (stored: OwnerRecord) => OwnerRecord): Promise<void> {
    const hasNothingToCompare = this.engine.applicationSchema === undefined && this.application.jobs().length === 0;
    if (hasNothingToCompare || this.isClosed) return;
    const log = (this.log ??= openUntraced(this.engine, `${this.group}.owner`));
    await log.open();
    for (;;) {
      const last = await endOf(log);
      const stored = { ...empty, ...parseJsonFields(Buffer.from(last.record).toString()) };
      const next = change(stored);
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
