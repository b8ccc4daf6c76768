import { LeaderError } from '@quorumkit/leader';
import type { CatalogClient } from '@toystore/contracts';
import type { LogVersion } from '../../upgrade/log-version.js';

/**
 * Admits orders that have a field that needs a higher log version.
 *
 * An order is written to the catalog's log and then to the order log, so both logs must first be upgraded to a format
 * version that has the field. The catalog's log is upgraded first, so it is sufficient to check the order log's
 * version.
 */
export class FieldGate {
  /** The log format upgrades in progress, by target version. Orders that need the same version share one upgrade. */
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
    return this.attempts.getOrInsertComputed(version, () =>
      this.raiseBoth(version).finally(() => this.attempts.delete(version)),
    );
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
