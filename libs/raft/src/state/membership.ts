import { decodeConfiguration, type Configuration } from '../configuration.js';
import type { Entry, Snapshot } from '../entry.js';
import type { LogIndex } from '../ids.js';

interface Recorded {
  readonly index: LogIndex;
  /**
   * Undefined if the log contains no configuration up to this index, in which case the initial configuration from the
   * options applies.
   */
  readonly configuration: Configuration | undefined;
}

/**
 * The configurations in the log, oldest first: the one as of the snapshot, followed by one per membership entry.
 *
 * The last one is the current configuration, whether or not it is committed (dissertation §4.1). Truncating the log can
 * therefore revert to an earlier configuration, and compaction must keep the configuration as of the last compacted
 * entry.
 */
export class Membership {
  private history: Recorded[];

  constructor(
    private readonly initial: Configuration,
    stored: { readonly snapshot: Snapshot | undefined; readonly entries: readonly Entry[] },
  ) {
    this.history = [baseOf(stored.snapshot)];
    this.appended(stored.entries);
  }

  get current(): Configuration {
    return this.last.configuration ?? this.initial;
  }

  /** The index of the current configuration's entry, or 0 if the initial configuration from the options applies. */
  get index(): LogIndex {
    return this.last.index;
  }

  /**
   * Returns the current configuration and every earlier one that would become current again if entries after `index`
   * were truncated.
   */
  possibleAfter(index: number): readonly Configuration[] {
    const oldest = this.history.findLastIndex((recorded) => recorded.index <= index);
    return this.history.slice(Math.max(oldest, 0)).map(({ configuration }) => configuration ?? this.initial);
  }

  /**
   * Returns the configuration for a snapshot at `index`, or undefined if no entry up to that index changed the initial
   * configuration.
   */
  recordedAt(index: number): Configuration | undefined {
    return this.history.findLast((recorded) => recorded.index <= index)?.configuration;
  }

  /** @returns Whether the current configuration changed. */
  appended(entries: readonly Entry[]): boolean {
    let changed = false;
    for (const entry of entries) {
      if (entry.kind !== 'membership') continue;
      this.history.push({ index: entry.index, configuration: decodeConfiguration(entry.data) });
      changed = true;
    }
    return changed;
  }

  /** @returns Whether the current configuration changed. */
  truncatedFrom(index: number): boolean {
    const kept = this.history.filter((recorded, offset) => offset === 0 || recorded.index < index);
    const changed = kept.length < this.history.length;
    this.history = kept;
    return changed;
  }

  /** Discards the configurations before the one that applies at `index`, because they are no longer needed. */
  compactedThrough(index: number): void {
    const inForce = this.history.findLastIndex((recorded) => recorded.index <= index);
    if (inForce > 0) this.history.splice(0, inForce);
  }

  installed(snapshot: Snapshot, { keptSuffix }: { readonly keptSuffix: boolean }): void {
    const later = keptSuffix ? this.history.filter((recorded) => recorded.index > snapshot.index) : [];
    this.history = [baseOf(snapshot), ...later];
  }

  private get last(): Recorded {
    // The history is never empty, because it always starts with the snapshot's or the initial configuration.
    return this.history[this.history.length - 1] as Recorded;
  }
}

function baseOf(snapshot: Snapshot | undefined): Recorded {
  if (snapshot?.configuration === undefined) return { index: 0 as LogIndex, configuration: undefined };
  return { index: snapshot.index, configuration: snapshot.configuration };
}
