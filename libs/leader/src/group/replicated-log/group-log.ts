import type { Observable } from 'rxjs';
import { BackpressureError, KeyReusedError, ProposalRejectedError } from '../../primitives/errors/leader-errors.js';
import { inSpan, isTracing } from '../../primitives/tracing.js';
import type { LeaderCalls } from '../observing/leader-calls.js';
import { type GroupReplica, requireOpen } from '../runtime/group-replica.js';
import { encodeCommand, isIdempotencyKey } from './command-envelope.js';
import { recordedResult } from './flights.js';
import { KeyAdmission } from './key-admission.js';
import { commandsOf } from './later-command.js';
import { NoStateMachine } from './no-state-machine.js';
import { type Outcome, type ProposeOptions, type ReadConsistency, ReplicatedLog } from './replicated-log.js';
import type { CommittedEntry } from './state-machine.js';

export class GroupLog<C, R> extends ReplicatedLog<C, R> {
  private readonly keys = new KeyAdmission();

  /**
   * @param leader - On an observer, returns the client that forwards calls to the leader. On a member, returns
   * undefined.
   */
  constructor(
    private readonly replica: () => GroupReplica | undefined,
    private readonly group: string,
    private readonly leader: () => LeaderCalls | undefined = () => undefined,
  ) {
    super();
  }

  get appliedIndex(): number {
    return this.replica()?.state.appliedIndex ?? 0;
  }

  get commitIndex(): number {
    const replica = this.replica();
    return replica?.status === undefined ? 0 : replica.running.status().commitIndex;
  }

  propose(command: C, options: ProposeOptions = {}): Promise<Outcome<R>> {
    if (!isTracing()) return this.submit(command, options);
    const span = { attributes: { 'leader.group': this.group }, describeResult: describeOutcome };
    return inSpan<Outcome<R>>(`propose ${this.group}`, span, () => this.submit(command, options));
  }

  private submit(command: C, options: ProposeOptions): Promise<Outcome<R>> {
    try {
      const replica = requireOpen(this.replica(), this.group);
      const outcome =
        this.leader()?.propose(replica, toJson(command), options, this.deadline(options.deadline)) ??
        this.begin(replica, command, options);
      // The option is applied here, because a leader of 0.11.0 rejects an observer's request with an unknown field.
      return (options.replayIfDifferent === true ? outcome.catch(replayFirst) : outcome) as Promise<Outcome<R>>;
    } catch (error) {
      return Promise.reject(error as Error);
    }
  }

  async read<T>(
    fn: () => T,
    options: { readonly consistency: ReadConsistency; readonly deadline?: number },
  ): Promise<T> {
    const { consistency } = options;
    if (consistency === 'stale') return fn();
    const replica = requireOpen(this.replica(), this.group);
    const deadline = this.deadline(options.deadline);
    const index = consistency === 'linearizable' ? await this.readIndex(replica, deadline) : consistency.minIndex;
    await this.waitFor(index, { deadline });
    return fn();
  }

  async waitFor(index: number, options: { readonly deadline?: number } = {}): Promise<void> {
    await requireOpen(this.replica(), this.group).applied(index, this.deadline(options.deadline));
  }

  committed$(options: { readonly from?: number } = {}): Observable<CommittedEntry<C>> {
    return requireOpen(this.replica(), this.group).feed.from(options.from) as Observable<CommittedEntry<C>>;
  }

  private async readIndex(replica: GroupReplica, deadline: number): Promise<number> {
    const leader = this.leader();
    if (leader !== undefined) return leader.readIndex(replica, deadline);
    if (replica.status?.role !== 'leader') throw replica.notLeader();
    return (await replica.confirmLeadership(deadline)).index;
  }

  private deadline(given: number | undefined): number {
    const { ports, config } = requireOpen(this.replica(), this.group);
    return given ?? ports.clock.now() + config.limits.deadlineMs;
  }

  // This method is not async, to avoid a second promise for each of thousands of proposals per second.
  private begin(
    replica: GroupReplica,
    command: C,
    { key, deadline: given, needs = 0 }: ProposeOptions,
  ): Promise<Outcome<unknown>> {
    const { flights, ports, config } = replica;
    const { limits } = config;
    const now = ports.clock.now();
    const deadline = given ?? now + limits.deadlineMs;
    if (replica.user.stateMachine instanceof NoStateMachine)
      throw new ProposalRejectedError(
        'noStateMachine',
        `group ${this.group} only elects a leader, because no provider is decorated with @ReplicatedStateMachine('${this.group}').`,
      );
    if (key !== undefined && !isIdempotencyKey(key))
      throw new ProposalRejectedError('notEncodable', 'a key must have 1–255 visible ASCII characters.');
    const commands = commandsOf(replica.user.stateMachine);
    if (!Number.isInteger(needs) || needs < 0 || needs > commands)
      throw new ProposalRejectedError(
        'notEncodable',
        `it needs version ${needs} of the commands, but StateMachine.commands of this member is ${commands}.`,
      );
    if (deadline <= now)
      throw new ProposalRejectedError('deadlinePassed', 'its deadline passed before it was processed.');
    // A leader that cannot write is about to transfer leadership, and proposals would only pile up in its memory.
    if (replica.status?.role !== 'leader' || replica.storeCondition !== 'writable') throw replica.notLeader();
    if (flights.size >= limits.proposalsMax) throw new BackpressureError('proposalsMax', limits.proposalsMax);
    if (replica.backlogBytes >= limits.backlogBytesMax)
      throw new BackpressureError('backlogBytesMax', limits.backlogBytesMax);
    if (replica.applier.backlog >= limits.applyBacklogMax)
      throw new BackpressureError('applyBacklogMax', limits.applyBacklogMax);

    const commandJson = toJson(command);
    if (key !== undefined) {
      const recorded = replica.state.results.get(key);
      const earlier = flights.join(key, deadline, commandJson) ?? (recorded && recordedResult(recorded, commandJson));
      if (earlier !== undefined) return earlier;
      const index = this.keys.awaitedIndex(replica);
      if (index !== undefined)
        return replica
          .applied(index, deadline)
          .then(() => this.begin(replica, JSON.parse(commandJson) as C, { key, deadline, needs }));
      this.keys.admit(replica, key);
    }
    const data = encodeCommand({ stamp: replica.timeStamps.stamp(), key, commandJson, needs });
    if (data.length > limits.commandBytesMax)
      throw new ProposalRejectedError(
        'tooLarge',
        `it has ${data.length} bytes, but at most ${limits.commandBytesMax} are allowed (limits.commandBytesMax).`,
      );
    const flight = flights.begin(key, deadline, key === undefined ? undefined : { commandJson });
    replica.enqueue(flight.id, data);
    return flight.outcome;
  }
}

function describeOutcome({ index, term, replayed }: Outcome<unknown>): Record<string, number | boolean> {
  return { 'leader.index': index, 'leader.term': term, 'leader.replayed': replayed };
}

function replayFirst(error: unknown): Promise<Outcome<unknown>> {
  if (error instanceof KeyReusedError && error.first !== undefined) return recordedResult(error.first);
  throw error;
}

function toJson(command: unknown): string {
  let json: string | undefined;
  try {
    json = JSON.stringify(command);
  } catch (cause) {
    throw new ProposalRejectedError('notEncodable', 'it cannot be serialized as JSON.', { cause });
  }
  if (json === undefined)
    throw new ProposalRejectedError('notEncodable', `${typeof command} cannot be serialized as JSON.`);
  return json;
}
