import type { Election, Fence } from '@quorumkit/leader';
import type { OrderReplica } from './order-replica.js';
import { spareName } from './process-names.js';
import type { Store } from './store.js';

/** Observes one replica to determine why it gives up leadership. */
export class LeadershipWatch {
  private isRequested = false;
  /** The last seen target of this replica's leadership transfer, kept so that each transfer is counted only once. */
  private successor: string | undefined;

  constructor(
    private readonly store: Store,
    private readonly replica: OrderReplica,
  ) {}

  watch(election: Election): void {
    const { process } = this.replica;
    const { incarnation } = process;
    this.isRequested = false;
    this.successor = undefined;
    election.state$.subscribe(({ role, term, transferringTo }) => {
      if (process.incarnation !== incarnation) return;
      const isNew = transferringTo !== undefined && this.successor === undefined;
      this.successor = transferringTo;
      if (isNew && role === 'leader' && !this.isRequested) this.countTransfer(transferringTo, term);
    });
  }

  /** Requests a leadership transfer, as a shutdown does. */
  handOver(election: Election, to: string | undefined): void {
    this.isRequested = true;
    election
      .transferLeadership(to)
      .catch((error: unknown) => this.store.world.note(() => `no hand-over: ${String(error)}`))
      .finally(() => (this.isRequested = false));
  }

  elected(fence: Fence): void {
    const { store, replica } = this;
    const { name } = replica;
    store.world.trace(`${name} begins to lead in term ${fence.term}`);
    if (name === spareName) store.count('spare led');
    if (store.priorityTransfer?.successor === name && store.priorityTransfer.term === fence.term - 1)
      store.count('priority took over');
    store.priorityTransfer = undefined;
  }

  /** Counts an unrequested leadership transfer if its cause is a slow disk or a higher-priority successor. */
  private countTransfer(successor: string, term: number): void {
    const { store, replica } = this;
    const { disk, raft, name } = replica;
    if (disk.isSlow) return store.count('slow disk handed over');
    const priorityOf = (id: string): number => raft?.members.find((member) => member.id === id)?.priority ?? 0;
    if (disk.isFull || priorityOf(successor) <= priorityOf(name)) return;
    store.priorityTransfer = { successor, term };
    store.count('way made for a priority');
  }
}
