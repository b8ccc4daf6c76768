import { Logger } from '@nestjs/common';

import { qualifiedName, type Catalog } from './catalog.js';
import { messageOf, type Connection } from './connection.js';
import { excludedBackupRoles } from './sql/backup-roles.js';
import { isRestoring } from './sql/catalog-queries.js';
import { createChangeLog, lockForInstall } from './sql/change-log.js';

/**
 * Writers queue behind a CREATE TRIGGER that is waiting for its lock, so the lock timeout is short, and a failed
 * attempt is retried later.
 */
const tableLockTimeout = '250ms';
const installLockTimeout = '10s';
const timeoutMs = 60_000;
const backupCheckTimeoutMs = 5000;

export function needsInstallation(catalog: Catalog): boolean {
  return needsChangeLog(catalog) || catalog.withoutTrigger.some(({ isOwned }) => isOwned);
}

function needsChangeLog({ facts }: Catalog): boolean {
  return !facts.hasChangeLog || (!facts.isChangeLogCurrent && facts.ownsChangeLog);
}

/** Installs and trims the table that records writes. A failure is logged once, and the caller retries later. */
export class Maintenance {
  private readonly logger = new Logger('CoherentCache');
  private readonly failing = new Set<string>();
  private isStopped = false;
  private wasRestoring = false;
  private hasCreatedLog = false;
  private hasCheckedBackups = false;

  constructor(private readonly connection: Connection) {}

  /** Resolves with whether a database dump is being restored, or with true if that cannot be determined. */
  async isRestoring(schema: { readonly wasUnsettled: boolean }): Promise<boolean> {
    const outcome = await this.attempt<boolean>('check for a running restore', isRestoring(schema));
    if (outcome === undefined) return true;
    if (outcome.result && !this.wasRestoring)
      this.logger.log('pg_restore or psql is changing the schema. The change log is left alone until it has finished');
    return (this.wasRestoring = outcome.result);
  }

  /** Installs the change log table and the triggers that fill it. Resolves with whether anything was installed. */
  async install(catalog: Catalog): Promise<boolean> {
    const { facts, withoutTrigger } = catalog;
    const lock = `set local lock_timeout = '${installLockTimeout}'; ${lockForInstall}
      set local lock_timeout = '${tableLockTimeout}';`;
    const task = `${facts.hasChangeLog ? 'upgrade' : 'install'} the change log`;
    const isLogInstalled =
      needsChangeLog(catalog) && (await this.attempt(task, `${lock} ${createChangeLog}`)) !== undefined;
    if (!facts.hasChangeLog && !isLogInstalled) return false;
    this.hasCreatedLog ||= !facts.hasChangeLog;
    if (!facts.hasChangeLog)
      this.logger.log('Created the change log in the schema quorumkit_cache, and revoked no default privileges');
    const installed: string[] = [];
    // One transaction per table: holding locks on several tables could deadlock with the application.
    for (const table of withoutTrigger.filter(({ isOwned }) => isOwned)) {
      const watch = `${lock} select quorumkit_cache.watch(${Number(table.id)}::oid)`;
      const name = qualifiedName(table);
      if ((await this.attempt(`install the trigger on ${name}`, watch)) !== undefined) installed.push(name);
    }
    if (installed.length > 0)
      this.logger.log(
        `Installed the trigger quorumkit_cache on ${installed.length === 1 ? installed[0] : `${installed.length} tables`}`,
      );
    return isLogInstalled || installed.length > 0;
  }

  /** Warns if the change log makes a backup role's `pg_dump` fail. Only the first call has an effect. */
  async warnOfBackupRoles(): Promise<void> {
    if (this.hasCheckedBackups || this.isStopped) return;
    this.hasCheckedBackups = true;
    const query = excludedBackupRoles({ isNew: this.hasCreatedLog });
    const warning = await this.connection.run<string | undefined>(query, backupCheckTimeoutMs).then(
      (roles) =>
        roles &&
        `${roles} cannot read the change log, so pg_dump fails for such a role. Nothing was granted. If it makes backups, run: GRANT USAGE ON SCHEMA quorumkit_cache TO ${roles}; GRANT SELECT ON ALL TABLES IN SCHEMA quorumkit_cache TO ${roles}`,
      (error: unknown) =>
        `Could not check whether the roles that run pg_dump may read the change log: ${messageOf(error)}`,
    );
    if (warning && !this.isStopped) this.logger.warn(warning);
  }

  async trim(): Promise<void> {
    await this.attempt('trim the change log', 'select quorumkit_cache.trim_log()');
  }

  stop(): void {
    this.isStopped = true;
  }

  /**
   * Runs the statements. On failure, it resolves with undefined, and logs a warning unless `task` was already failing.
   */
  private async attempt<T>(task: string, statements: string): Promise<{ readonly result: T } | undefined> {
    if (this.isStopped) return undefined;
    try {
      const result = await this.connection.run<T>(statements, timeoutMs);
      this.failing.delete(task);
      return { result };
    } catch (error) {
      if (!this.failing.has(task) && !this.isStopped)
        this.logger.warn(`Could not ${task}: ${messageOf(error)}. Nothing was changed. This is retried every 10 s`);
      this.failing.add(task);
      return undefined;
    }
  }
}
