import type { Entry, Snapshot } from '@quorumkit/raft';
import type { RecordedOutcome } from '../../primitives/errors/leader-errors.js';
import { type CommandEnvelope, decodeCommand, tickIn } from './command-envelope.js';
import { fingerprintOf } from './command-fingerprint.js';
import { EvictedKeys, type StoredBlock } from './evicted-keys.js';
import { commandsOf, LaterCommandError } from './later-command.js';
import { type LogTime, type TimeStamp, advanceLogTime, advanceToWallClock, beforeTheFirstEntry } from './log-time.js';
import { MissingStateMachineError } from './no-state-machine.js';
import { type RecordedResult, type RecordedResultRow, ResultTable } from './result-table.js';
import { HeldParts } from '../snapshots/held-parts.js';
import { jsonPieces } from './json-pieces.js';
import type { CommittedEntry, StateMachine } from './state-machine.js';
import { TextBytes } from './text-bytes.js';

export type Applied =
  /** The entry is not a command, so the state machine did not receive it. */
  | { readonly kind: 'internal' }
  | {
      readonly kind: 'command';
      readonly entry: CommittedEntry;
      readonly outcome: RecordedOutcome;
      readonly fingerprint?: string;
    }
  /** A command with the same idempotency key was applied before, so the state machine did not receive this one. */
  | ({ readonly kind: 'replayed' } & RecordedResult);

/**
 * The replicated state of a `GroupExtension`. `AppliedState` has no default for it, because a process that compacted or
 * exported a log without it would lose that state.
 */
export interface ExtensionState {
  /** Receives every entry that is not a command. */
  apply(entry: Entry): void;
  /** Returns the fields to append to a snapshot of any version. */
  snapshot(): object;
  /** Receives all fields of a snapshot. */
  restore(fields: object): void;
}

interface SnapshotContents {
  /**
   * The snapshot format. Version 1 lacks `leadership`, version 3 has `parts`, and version 4 has `needs` and may have
   * `parts`.
   */
  readonly version: 1 | 2 | 3 | 4;
  readonly time: number;
  /** The term of the last entry that advanced the replicated clock (`logTime`), and how long its leader had led. */
  readonly leadership?: { readonly term: number; readonly ms: number };
  readonly results: readonly RecordedResultRow[];
  /** The digests of evicted keys, and their clock. 0.11.0 ignores this field, and omits it from its snapshots. */
  readonly evicted?: { readonly time: LogTime; readonly blocks: readonly StoredBlock[] };
  readonly state: unknown;
  /** The names of the byte arrays (`SnapshotParts`) that this snapshot refers to but does not contain. */
  readonly parts?: readonly string[];
  /** The highest command version (`ProposeOptions.needs`) that any command in the snapshot requires. */
  readonly needs?: number;
}

/** Returns the names of the separately stored byte arrays (`SnapshotParts`) that an encoded snapshot refers to. */
export function partsOf(data: Uint8Array): readonly string[] {
  return contentsOf(data).parts ?? [];
}

/**
 * The replicated state of one group: the application's state machine, log time, the results of commands with an
 * idempotency key, and the extension's state. Only `apply` and `restore` change it, so the log alone determines it.
 * The exception is `evicted`, on which no other part depends.
 */
export class AppliedState {
  readonly results: ResultTable;
  readonly evicted: EvictedKeys;
  private index = 0;
  private time: LogTime = beforeTheFirstEntry;
  /** The clock of `evicted`. It is log time, except that ticks (`encodeTick`) advance it too. */
  private evictedTime: LogTime = beforeTheFirstEntry;
  private needs = 0;

  constructor(
    private readonly stateMachine: StateMachine,
    limits: { readonly resultsMax: number; readonly resultTtlMs: number },
    private readonly extension: ExtensionState,
    private readonly held = new HeldParts(),
  ) {
    this.results = new ResultTable(limits);
    this.evicted = new EvictedKeys(limits.resultTtlMs);
  }

  /** The state includes every entry up to and including this index. */
  get appliedIndex(): number {
    return this.index;
  }

  /** The highest command version (`ProposeOptions.needs`) that any applied command requires. */
  get commandsNeeded(): number {
    return this.needs;
  }

  /** The time that all replicas derive from the entries' timestamps, in ms since 1970. See `advanceLogTime`. */
  get logTime(): number {
    return Math.floor(this.time.ms);
  }

  apply(entry: Entry): Applied {
    if (entry.index !== this.index + 1) throw new RangeError(`entry ${entry.index} cannot follow entry ${this.index}`);
    if (entry.kind !== 'command') {
      this.extension.apply(entry);
      const tick = tickIn(entry);
      if (tick !== undefined) this.ageEvicted(tick, entry.term);
      this.index = entry.index;
      return { kind: 'internal' };
    }

    const { stamp, key, command, needs } = decodeCommand(entry.data);
    this.stopAtLater(entry.index, needs);
    this.index = entry.index;
    this.needs = Math.max(this.needs, needs);
    this.time = advance(this.time, stamp, entry.term);
    this.ageEvicted(stamp, entry.term);
    const time = this.logTime;
    this.results.expire(time);
    const earlier = key === undefined ? undefined : this.results.get(key);
    if (earlier !== undefined) return { kind: 'replayed', ...earlier };

    const committed: CommittedEntry = {
      index: entry.index,
      term: entry.term,
      time,
      command,
      ...(key !== undefined && { key }),
    };
    if (key === undefined) return { kind: 'command', entry: committed, outcome: this.run(committed) };
    // The fingerprint comes first, because the state machine may modify the command.
    const fingerprint = fingerprintOf(command);
    const outcome = this.run(committed);
    const oldest = this.results.record(key, { index: entry.index, term: entry.term, time, outcome, fingerprint });
    if (oldest !== undefined) {
      const [oldestKey, first] = oldest;
      const hasTakenEffect = first.outcome.kind === 'done';
      this.evicted.add(oldestKey, this.evictedTime.ms - (time - first.time), { hasTakenEffect });
    }
    return { kind: 'command', entry: committed, outcome, fingerprint };
  }

  /** Drops the digests that would expire if the leader appended an entry with this stamp. */
  expireEvicted(stamp: TimeStamp): void {
    this.evicted.expire(advanceLogTime(this.evictedTime, stamp, stamp.term).ms);
  }

  /**
   * Encodes the state as a snapshot. With `keepsParts`, the state machine may put data into separately stored byte
   * arrays (`SnapshotParts`), which stay in memory while the snapshot is in use. A process that never leads does not
   * need `withEvicted`.
   */
  snapshot({ keepsParts = false, withEvicted = true } = {}): Buffer {
    const collected = keepsParts ? this.held.collect() : undefined;
    const data = Buffer.from(JSON.stringify(this.contents(collected, { withEvicted })));
    if (collected !== undefined) this.held.hold(data, collected.parts);
    return data;
  }

  /**
   * Like `snapshot`, but encodes the whole state into one buffer in small steps. The caller may do other work between
   * steps, but must not apply entries.
   */
  *snapshotInPieces(): Generator<undefined, Buffer> {
    const bytes = new TextBytes();
    for (const piece of jsonPieces(this.contents())) {
      bytes.add(piece);
      yield;
    }
    return yield* bytes.join();
  }

  restore(snapshot: Snapshot): void {
    const contents = contentsOf(snapshot.data);
    const { version, time, leadership, needs = 0 } = contents;
    if (![1, 2, 3, 4].includes(version))
      throw new RangeError(
        `a snapshot in format ${String(version)} cannot be read: this release supports only formats 1 to 4`,
      );
    this.stopAtLater(snapshot.index, needs);
    const reader = this.held.reader(contents.parts ?? []);
    this.stateMachine.restore(contents.state, reader);
    this.held.hold(snapshot.data, reader.parts);
    this.results.replaceBy(contents.results);
    this.extension.restore(contents);
    this.time = { ms: time, term: leadership?.term ?? 0, leadingMs: leadership?.ms ?? 0 };
    this.evicted.replaceBy(contents.evicted?.blocks ?? [], reader);
    this.evictedTime = contents.evicted?.time ?? this.time;
    this.index = snapshot.index;
    this.needs = needs;
  }

  digest(): string | undefined {
    return this.stateMachine.digest?.();
  }

  private ageEvicted(stamp: CommandEnvelope['stamp'], term: number): void {
    this.evictedTime = advance(this.evictedTime, stamp, term);
    this.evicted.expire(this.evictedTime.ms);
  }

  private contents(collected?: ReturnType<HeldParts['collect']>, { withEvicted = true } = {}): SnapshotContents {
    const { ms, term, leadingMs } = this.time;
    const state = this.stateMachine.snapshot(collected);
    const blocks = withEvicted ? this.evicted.stored(collected) : [];
    const parts = [...(collected?.parts.keys() ?? [])];
    return {
      version: this.needs > 0 ? 4 : parts.length > 0 ? 3 : 2,
      time: ms,
      leadership: { term, ms: leadingMs },
      results: this.results.rows(),
      ...(blocks.length > 0 && { evicted: { time: this.evictedTime, blocks } }),
      state,
      ...(parts.length > 0 && { parts }),
      ...(this.needs > 0 && { needs: this.needs }),
      ...this.extension.snapshot(),
    };
  }

  private stopAtLater(index: number, needs: number): void {
    if (needs === 0) return;
    const commands = Math.min(
      commandsOf(this.stateMachine),
      this.stateMachine.quorumkitCommandsFor?.(needs) ?? Infinity,
    );
    if (needs > commands) throw new LaterCommandError(index, needs, commands);
  }

  // An error from the state machine is recorded as the command's outcome. Otherwise, one bad command would stop every
  // replica, both now and at each restart.
  private run(entry: CommittedEntry): RecordedOutcome {
    try {
      const result = this.stateMachine.apply(entry);
      if (result instanceof Promise)
        return {
          kind: 'failed',
          errorName: 'TypeError',
          errorMessage: 'apply returned a promise; it must be synchronous',
        };
      return { kind: 'done', result };
    } catch (error) {
      if (error instanceof MissingStateMachineError) throw error;
      return error instanceof Error
        ? { kind: 'failed', errorName: error.name, errorMessage: error.message }
        : { kind: 'failed', errorName: 'Error', errorMessage: String(error) };
    }
  }
}

function advance(before: LogTime, stamp: CommandEnvelope['stamp'], term: number): LogTime {
  return 'term' in stamp ? advanceLogTime(before, stamp, term) : advanceToWallClock(before, stamp.wallMs);
}

function contentsOf(data: Uint8Array): SnapshotContents {
  const { buffer, byteOffset, byteLength } = data;
  return JSON.parse(Buffer.from(buffer, byteOffset, byteLength).toString('utf8')) as SnapshotContents;
}
