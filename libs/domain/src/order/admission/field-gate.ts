import { LeaderError } from '@quorumkit/leader';
import type { CatalogClient } from '@toystore/contracts';
import type { LogVersion } from '../../upgrade/log-version.js';

/**
 * Admits orders that have a field that earlier releases do not support.
 *
 * An order is written to the catalog's log before the order log, so both logs must be raised to the field's log version
 * before the first such order is sold. The catalog's log is raised first. Once the order log has the version, both logs
 * are therefore known to have it.
 */
export class FieldGate {
  /** The running attempts to raise the log format version, by version. Orders that arrive during one share it. */
  private readonly attempts = new Map<number, Promise<string | undefined>>();

  constructor(
    private readonly logVersion: LogVersion,
    private readonly catalog: CatalogClient,
  ) {}

  isOpenFor(version: number): boolean {
    return version <= this.logVersion.current;
  }

  /** Raises the format version of the catalog and order logs. Resolves to the reason for a failure, or to undefined. */
  openFor(version: number): Promise<string | undefined> {
    const attempt = this.attempts.get(version) ?? this.raiseBoth(version).finally(() => this.attempts.delete(version));
    this.attempts.set(version, attempt);
    return attempt;
  }

  private async raiseBoth(version: number): Promise<string | undefined> {
    const blocker = await this.logVersion.upgradeBlockerFor(version);
    if (blocker !== undefined) return blocker;
    const reply = await this.catalog.raiseLogVersion(version).catch(() => undefined);
    if (reply?.kind !== 'raised') return reply?.detail ?? 'the catalog does not respond';
    try {
      await this.logVersion.raiseTo(version);
      return undefined;
    } catch (error) {
      if (error instanceof LeaderError) return 'the order replicas could not record the new log version';
      throw error;
    }
  }
}
