import { NoLeaderError } from '../../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../../primitives/member.js';
import { type Clock, sleep } from '../../primitives/clock.js';
import type { EngineHost, GroupEngine } from '../runtime/group-engine.js';
import { SharedSnapshotTaking } from '../snapshots/shared-snapshot-taking.js';
import type { GroupCalls } from './group-calls.js';
import type { LogResponse } from './log-response.js';
import { ObserverDriver } from './observer-driver.js';

const retryMs = 100;

/** Runs an observer: a process outside the group that copies the entries that a member has applied, with a delay. */
export class ObserverEngine implements GroupEngine {
  readonly SnapshotTaker = SharedSnapshotTaking;

  /**
   * @param source - The member to query first. It is then replaced by the member that responded last, because all
   * members have the same log but some may lag behind.
   */
  constructor(
    private readonly calls: Pick<GroupCalls, 'log'>,
    private readonly clock: Clock,
    private source: MemberOptions,
  ) {}

  /** @throws NoLeaderError if no member responds. */
  async open(host: EngineHost): Promise<void> {
    const read = (after: number): Promise<LogResponse> => this.read(host.members(), after);
    const first = await this.firstResponse(host, read);
    host.opened();
    const reportContact = (problem: unknown): void => {
      if (problem !== undefined) host.observer.problem?.('no member currently responds to this observer', problem);
    };
    const driver = new ObserverDriver(
      host.config.nodeId,
      first,
      { clock: this.clock, read, answers: reportContact },
      host.listener,
    );
    host.takePart(driver, { lostStore: false });
    driver.start();
  }

  async close(): Promise<void> {}

  /** Retries the first read for `limits.deadlineMs`, because the group may also be starting. */
  private async firstResponse(
    { config: { name, limits } }: EngineHost,
    read: (after: number) => Promise<LogResponse>,
  ): Promise<LogResponse> {
    const { clock } = this;
    const began = clock.now();
    for (;;) {
      try {
        return await read(0);
      } catch (cause) {
        if (clock.now() - began >= limits.deadlineMs) throw new NoLeaderError(name, clock.now() - began, { cause });
        await sleep(clock, retryMs);
      }
    }
  }

  private async read(members: readonly MemberOptions[], after: number): Promise<LogResponse> {
    const { source } = this;
    const others = members.filter(({ id }) => id !== source.id);
    const failures: unknown[] = [];
    for (const member of [source, ...others]) {
      try {
        const response = await this.calls.log(member, after);
        this.source = member;
        return response;
      } catch (error) {
        failures.push(error);
      }
    }
    throw failures[0];
  }
}
