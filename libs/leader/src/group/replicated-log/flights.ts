import {
  ApplyError,
  IndeterminateError,
  KeyReusedError,
  LeaderError,
  type LeaderRef,
  ProposalRejectedError,
} from '../../primitives/errors/leader-errors.js';
import type { Applied } from './applied-state.js';
import { fingerprintOf } from './command-fingerprint.js';
import type { RecordedResult } from './result-table.js';
import type { Outcome } from './replicated-log.js';

type Settled = Omit<RecordedResult, 'time'>;

interface Waiter {
  readonly resolve: (outcome: Outcome<unknown>) => void;
  readonly reject: (error: LeaderError) => void;
  deadline: number;
  readonly joined: boolean;
  /** The caller's command, if it has an idempotency key. */
  readonly commandJson: string | undefined;
  readonly startedAt: number;
}

export type ProposalEnd = 'committed' | 'replayed' | 'failed' | 'rejected' | 'indeterminate';

/** One proposal in flight. If it has an idempotency key, several callers may be waiting for it. */
interface Flight {
  readonly id: number;
  readonly key: string | undefined;
  /** True for an entry that never reaches the state machine, such as a membership change or a job record. */
  readonly isInternal: boolean;
  waiters: Waiter[];
  /** The log position of the proposal's entry, once it has been appended. */
  place: { readonly index: number; readonly term: number } | undefined;
}

/**
 * Tracks the proposals whose outcome is not known yet. Each caller's promise is settled exactly once: with the outcome,
 * with a definite rejection, or with an `IndeterminateError` by its deadline.
 */
export class Flights {
  /** The index of the last entry whose callers timed out, so that `join` no longer finds its key. */
  abandonedIndex = 0;
  private readonly byId = new Map<number, Flight>();
  private readonly byIndex = new Map<number, Flight>();
  private readonly byKey = new Map<string, Flight>();
  private lastId = 0;
  private waiting = 0;
  private earliestDeadline = Infinity;

  constructor(
    private readonly now: () => number,
    private readonly ended: (end: ProposalEnd, durationMs: number) => void = () => undefined,
  ) {}

  get size(): number {
    return this.waiting;
  }

  /** The earliest time at which a caller that waits for a proposal may time out (see `expire`). */
  get nextDeadline(): number {
    return this.earliestDeadline;
  }

  /** Waits for the outcome of the in-flight proposal with the same key. Returns undefined if there is none. */
  join(key: string, deadline: number, commandJson: string): Promise<Outcome<unknown>> | undefined {
    const flight = this.byKey.get(key);
    return flight === undefined ? undefined : this.wait(flight, deadline, true, commandJson);
  }

  /** Registers a new proposal. The returned `id` identifies it until it is settled. */
  begin(
    key: string | undefined,
    deadline: number,
    { isInternal = false, commandJson }: { readonly isInternal?: boolean; readonly commandJson?: string } = {},
  ): { readonly id: number; readonly outcome: Promise<Outcome<unknown>> } {
    const flight: Flight = { id: ++this.lastId, key, isInternal, waiters: [], place: undefined };
    this.byId.set(flight.id, flight);
    if (key !== undefined) this.byKey.set(key, flight);
    return { id: flight.id, outcome: this.wait(flight, deadline, false, commandJson) };
  }

  has(id: number): boolean {
    return this.byId.has(id);
  }

  appended(id: number, index: number, term: number): void {
    const flight = this.byId.get(id);
    if (flight === undefined) return;
    flight.place = { index, term };
    this.byIndex.set(index, flight);
  }

  /** Rejects a proposal that was certainly not appended. */
  rejectProposal(id: number, error: LeaderError): void {
    const flight = this.byId.get(id);
    if (flight !== undefined) this.settle(flight, (waiter) => this.reject(waiter, error));
  }

  /** Settles the proposal that was appended at `index`, if any, now that an entry of `term` has been applied there. */
  applied(index: number, term: number, applied: Applied): void {
    const flight = this.byIndex.get(index);
    if (flight === undefined) return;
    if (flight.isInternal && flight.place?.term === term) {
      this.settle(flight, (waiter) =>
        this.respond(waiter, { index, term, outcome: { kind: 'done', result: undefined } }, false),
      );
      return;
    }
    if (flight.place?.term !== term || applied.kind === 'internal') {
      // Another leader's entry was committed at this index, so the proposal's entry can never be committed.
      const error = new ProposalRejectedError(
        'overwritten',
        `an entry from a later leader replaced it at index ${index}.`,
      );
      this.settle(flight, (waiter) => this.reject(waiter, error));
      return;
    }
    const { outcome, fingerprint } = applied;
    const first = applied.kind === 'command' ? { index, term, outcome, fingerprint } : applied;
    this.settle(flight, (waiter) => this.respond(waiter, first, applied.kind === 'replayed' || waiter.joined));
  }

  /**
   * Rejects as indeterminate the proposals up to `index`. A snapshot has replaced those entries, so their outcomes are
   * unknown.
   */
  passedOver(index: number): void {
    for (const flight of [...this.byIndex.values()]) {
      if (flight.place !== undefined && flight.place.index <= index)
        this.settleUnknown(flight, 'leadershipLost', undefined);
    }
  }

  expire(now: number): void {
    if (now < this.earliestDeadline) return;
    let earliest = Infinity;
    for (const flight of [...this.byId.values()]) {
      const due = flight.waiters.filter((waiter) => waiter.deadline <= now);
      if (due.length > 0) {
        flight.waiters = flight.waiters.filter((waiter) => waiter.deadline > now);
        this.waiting -= due.length;
        const error = unknownOutcome(flight, 'deadlinePassed', undefined);
        for (const waiter of due) this.reject(waiter, error);
        if (flight.waiters.length === 0) this.forget(flight);
        this.abandonedIndex = Math.max(this.abandonedIndex, flight.place?.index ?? 0);
      }
      for (const waiter of flight.waiters) earliest = Math.min(earliest, waiter.deadline);
    }
    this.earliestDeadline = earliest;
  }

  /** Limits the deadline of every waiting caller to `deadline`. Called when this replica is no longer the leader. */
  shorten(deadline: number): void {
    for (const flight of this.byId.values()) {
      for (const waiter of flight.waiters) waiter.deadline = Math.min(waiter.deadline, deadline);
    }
    this.earliestDeadline = Math.min(this.earliestDeadline, deadline);
  }

  /** Rejects all waiting callers. Proposals that were already appended get an `IndeterminateError`. */
  abandon(why: IndeterminateError['why'], leader: LeaderRef | undefined): void {
    for (const flight of [...this.byId.values()]) this.settleUnknown(flight, why, leader);
  }

  private settleUnknown(flight: Flight, why: IndeterminateError['why'], leader: LeaderRef | undefined): void {
    const error = unknownOutcome(flight, why, leader);
    this.settle(flight, (waiter) => this.reject(waiter, error));
  }

  private wait(flight: Flight, deadline: number, joined: boolean, commandJson?: string): Promise<Outcome<unknown>> {
    this.waiting++;
    this.earliestDeadline = Math.min(this.earliestDeadline, deadline);
    return new Promise((resolve, reject) =>
      flight.waiters.push({ resolve, reject, deadline, joined, commandJson, startedAt: this.now() }),
    );
  }

  private respond(waiter: Waiter, first: Settled, replayed: boolean): void {
    const durationMs = this.now() - waiter.startedAt;
    const response = responseTo(first, replayed, waiter.commandJson);
    if (response instanceof LeaderError) {
      this.ended(response instanceof ApplyError ? 'failed' : 'rejected', durationMs);
      waiter.reject(response);
    } else {
      this.ended(replayed ? 'replayed' : 'committed', durationMs);
      waiter.resolve(response);
    }
  }

  private reject(waiter: Waiter, error: LeaderError): void {
    this.ended(error.definite ? 'rejected' : 'indeterminate', this.now() - waiter.startedAt);
    waiter.reject(error);
  }

  private settle(flight: Flight, notify: (waiter: Waiter) => void): void {
    this.forget(flight);
    this.waiting -= flight.waiters.length;
    for (const waiter of flight.waiters) notify(waiter);
  }

  private forget(flight: Flight): void {
    this.byId.delete(flight.id);
    if (flight.key !== undefined && this.byKey.get(flight.key) === flight) this.byKey.delete(flight.key);
    if (flight.place !== undefined && this.byIndex.get(flight.place.index) === flight)
      this.byIndex.delete(flight.place.index);
  }
}

/** A proposal that has not been appended is definitely rejected. The outcome of an appended one is indeterminate. */
function unknownOutcome(flight: Flight, why: IndeterminateError['why'], leader: LeaderRef | undefined): LeaderError {
  if (flight.place === undefined) return new ProposalRejectedError('deadlinePassed', 'it was not appended in time.');
  return new IndeterminateError(flight.place.index, flight.place.term, why, leader);
}

/**
 * Returns the stored outcome for an idempotency key whose command has already been applied.
 *
 * @param commandJson - If it is given and differs from that command, the promise rejects with a `KeyReusedError`.
 */
export function recordedResult(first: Settled, commandJson?: string): Promise<Outcome<unknown>> {
  const response = responseTo(first, true, commandJson);
  return response instanceof LeaderError ? Promise.reject(response) : Promise.resolve(response);
}

function responseTo(first: Settled, replayed: boolean, commandJson?: string): Outcome<unknown> | LeaderError {
  const { index, term, outcome, fingerprint } = first;
  if (replayed && commandJson && fingerprint && fingerprint !== fingerprintOf(JSON.parse(commandJson)))
    return new KeyReusedError(outcome.kind === 'done', { index, term, outcome });
  if (outcome.kind === 'done') return { index, term, result: outcome.result, replayed };
  return new ApplyError(index, term, outcome.errorName, outcome.errorMessage, replayed);
}
