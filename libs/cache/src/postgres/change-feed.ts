import { Logger } from '@nestjs/common';

import { Catalog, qualifiedName } from './catalog.js';
import { messageOf, type Connection } from './connection.js';
import type { FollowSettings } from './follow-options.js';
import { catalogFacts, catalogFingerprint, type CatalogFacts } from './sql/catalog-queries.js';

/**
 * The interval between checks of the triggers and the schema. A poll repeats the check first if the last one is older
 * than this.
 */
export const checkEveryMs = 1000;
const pollTimeoutMs = 5000;
const catalogTimeoutMs = 10_000;

/** The result of the SQL function `quorumkit_cache.poll`, which reads the log of table writes. */
interface Poll {
  readonly snapshot: string;
  /** Identifies the change log. The value changes after a restart, a crash, a failover, or a replacement of the log. */
  readonly log: string;
  readonly generation: number;
  readonly relations: readonly string[];
}

/**
 * Crash recovery keeps the server's start time, and a pooler hides it from the cache's connections, but it resets the
 * statistics. Before PostgreSQL 15, reading them would make each poll wait for the statistics collector.
 */
const lastRecovery = `case when pg_catalog.current_setting('server_version_num')::int >= 150000
  then extract(epoch from pg_catalog.pg_stat_get_bgwriter_stat_reset_time())::text end`;

export interface ChangeListener {
  changed(tables: readonly string[]): void;
  /** Called when any table may have changed. */
  changedEverything(reason: 'start' | 'schema' | 'gap'): void;
}

const noFacts: CatalogFacts = {
  hasChangeLog: false,
  isChangeLogCurrent: false,
  lacksKey: false,
  ownsChangeLog: false,
  relations: [],
  opaqueCalls: [],
  opaqueAttributes: [],
  textColumns: [],
};

/** Polls the table in which triggers log writes, and PostgreSQL's system catalog, and reports what has changed. */
export class ChangeFeed {
  catalog = new Catalog(noFacts);
  polls = 0;
  /** The reason why the last poll failed, or undefined if it succeeded. */
  failure: string | undefined;
  /** When the PostgreSQL server started (`pg_postmaster_start_time()`, as Unix time). Unknown after a failed poll. */
  serverStartedAt: string | undefined;
  private readonly logger = new Logger('CoherentCache');
  private previous: (Poll & { readonly losses: number }) | undefined;
  private fingerprint: string | undefined;
  /** The last schema fingerprint and the time at which it changed. Unlike `fingerprint`, it survives a failed poll. */
  private lastSeen: { readonly fingerprint: string; readonly changedAt: number } | undefined;
  private checkedAt = -Infinity;
  private warnings: readonly string[] = [];

  constructor(
    private readonly connection: Connection,
    private readonly selection: FollowSettings,
    private readonly listener: ChangeListener,
    private readonly now: () => number,
  ) {}

  /** Whether a schema change was detected within the last `checkEveryMs`. */
  get isSchemaChanging(): boolean {
    return this.lastSeen !== undefined && this.now() - this.lastSeen.changedAt < checkEveryMs;
  }

  /** Makes the next poll of the change log also check the system catalog for schema and trigger changes. */
  expireCheck(): void {
    this.checkedAt = -Infinity;
  }

  /** Polls once, and resolves with false if the poll failed. Calls must not overlap. */
  async poll(): Promise<boolean> {
    try {
      if (this.now() - this.checkedAt >= checkEveryMs) await this.checkCatalog();
      await this.readLog();
      this.failure = undefined;
      return true;
    } catch (error) {
      this.failure = messageOf(error);
      this.previous = undefined;
      this.serverStartedAt = undefined;
      this.fingerprint = undefined;
      this.expireCheck();
      return false;
    }
  }

  /** Logs the problems with the watched tables that have arisen since the last call. */
  warnOfTables(): void {
    const { catalog, selection } = this;
    const absent = selection.tables === 'all' ? [] : selection.tables.filter((name) => !catalog.isTable(name));
    const bare = catalog.withoutTrigger.filter(({ isOwned }) => !selection.install || !isOwned).map(qualifiedName);
    const warnings = [
      absent.length > 0 && `followPostgres lists ${some(absent)}, but there is no such table. Names are case-sensitive`,
      bare.length > 0 &&
        `The trigger quorumkit_cache is missing or disabled on ${some(bare)}. Responses that read such a table are not cached until the table's owner installs it, with install: true or installSql()`,
    ].filter((warning) => warning !== false);
    for (const warning of warnings) if (!this.warnings.includes(warning)) this.logger.warn(warning);
    this.warnings = warnings;
  }

  private async checkCatalog(): Promise<void> {
    this.checkedAt = this.now();
    const fingerprint = await this.connection.run<string>(catalogFingerprint, pollTimeoutMs);
    if (fingerprint !== this.lastSeen?.fingerprint)
      this.lastSeen = { fingerprint, changedAt: this.lastSeen === undefined ? -Infinity : this.now() };
    if (fingerprint !== this.fingerprint) {
      const sql = `set local jit = off; ${catalogFacts(this.selection)}`;
      this.catalog = new Catalog(await this.connection.run<CatalogFacts>(sql, catalogTimeoutMs));
      if (!this.catalog.facts.hasChangeLog)
        throw new Error('the change log is not installed. Set install: true, or run installSql() in a migration');
      await this.connection.run('select quorumkit_cache.probe()', pollTimeoutMs);
      if (this.fingerprint !== undefined) this.listener.changedEverything('schema');
      this.fingerprint = fingerprint;
    }
  }

  private async readLog(): Promise<void> {
    const { previous, connection } = this;
    const snapshot = previous === undefined ? 'null' : `'${previous.snapshot.replace(/[^\d:,]/g, '')}'`;
    const sql = `select pg_catalog.json_build_array(quorumkit_cache.poll(${snapshot}), ${lastRecovery})`;
    const [found, recoveredAt] = await connection.run<[Poll, string | null]>(sql, pollTimeoutMs);
    const poll = { ...found, log: `${found.log} ${recoveredAt}` };
    this.previous = { ...poll, losses: connection.losses };
    this.serverStartedAt = poll.log.split(' ')[0];
    this.polls += 1;
    // A new change log may mean that the database was restored and its tables have new OIDs, so look them up again.
    if (previous !== undefined && previous.log !== poll.log) this.expireCheck();
    if (previous === undefined || previous.losses !== connection.losses || hasGap(previous, poll))
      return this.listener.changedEverything(this.polls === 1 ? 'start' : 'gap');
    const tables = new Set(poll.relations.flatMap((id) => this.catalog.tableOf(id) ?? []));
    if (tables.size > 0) this.listener.changed([...tables]);
  }
}

/** Whether the log may lack a change that was committed between two polls, or the server has lost a commit. */
function hasGap(previous: Poll, next: Poll): boolean {
  const xmax = ({ snapshot }: Poll): bigint => BigInt(snapshot.split(':')[1] ?? 0);
  const trims = next.generation - previous.generation;
  return next.log !== previous.log || trims < 0 || trims > 1 || xmax(next) < xmax(previous);
}

function some(names: readonly string[]): string {
  return names.length <= 10 ? names.join(', ') : `${names.slice(0, 10).join(', ')} and ${names.length - 10} more`;
}
