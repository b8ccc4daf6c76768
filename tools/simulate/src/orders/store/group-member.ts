import type { ReplicaStatus } from '@quorumkit/leader';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { Disk, type DiskListener } from './disk.js';
import { type Hosted, type HostedBy, hostGroup } from './group-host.js';
import type { Service } from './service.js';
import type { Store } from './store.js';

interface MemberHosting extends Omit<HostedBy, 'kind' | 'nodeId' | 'clock' | 'logStore' | 'seed' | 'fatal'> {
  readonly written?: DiskListener['written'];
}

/** A simulated process that hosts a Raft member. Its disk survives kills; its in-memory state (`Run`) does not. */
export abstract class GroupMember<Run extends { readonly hosted: Hosted }> implements Service {
  readonly process: VirtualProcess;
  readonly disk: Disk;
  protected run: Run | undefined;

  constructor(
    protected readonly store: Store,
    readonly name: string,
  ) {
    this.process = store.world.addProcess(name);
    this.disk = new Disk(this.process);
  }

  get commitIndex(): number {
    return this.raft === undefined ? 0 : (this.run?.hosted.log.commitIndex ?? 0);
  }

  /** The state of the Raft core. Undefined until the group is open. */
  get raft(): NonNullable<Hosted['group']['replica']>['status'] {
    return this.run?.hosted.group.replica?.status;
  }

  abstract begin(): void;

  lose(): void {
    this.disk.crash();
    this.run = undefined;
  }

  /** Returns the replica's status, or undefined while it is starting. */
  status(): ReplicaStatus | undefined {
    return this.run?.hosted.group.status();
  }

  /** Handles `POST /leader/nominations`, a request to start an election. Returns why it was rejected, or undefined. */
  nominated(nomination: { readonly observedTerm: number; readonly nominee: string }): string | undefined {
    return this.raft === undefined ? 'starting' : this.run?.hosted.group.nominated(nomination);
  }

  /** Starts the Raft member of a newly started process. `before` runs before the member opens its log. */
  protected host({ written, ...hosting }: MemberHosting, before: (hosted: Hosted) => void): void {
    const { store, process } = this;
    const { incarnation } = process;
    hostGroup(
      {
        ...hosting,
        kind: store.options.host,
        nodeId: this.name,
        clock: process.clock(),
        logStore: this.disk.logStore({
          written,
          condition: (condition) => {
            if (condition === 'full') store.count('disk was full');
            this.run?.hosted.group.replica?.storeConditionChanged(condition);
          },
        }),
        seed: process.random.integer(1, 2 ** 31),
        fatal: (error) => {
          if (process.incarnation === incarnation) this.fail(error);
        },
      },
      before,
    ).catch((error: unknown) => {
      if (process.incarnation === incarnation) store.ends(this, `does not start: ${String(error)}`);
    });
  }

  protected fail(error: Error): void {
    this.store.ends(this, `fatal error: ${error.stack ?? error.message}`);
  }
}
