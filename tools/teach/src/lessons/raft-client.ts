import { bytesOf, type Observation, type SimulatedReplica } from '@quorumkit/raft/internal/testing';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { logOf, type ThreeReplicas, valueOf } from './three-replicas.js';

export const clientName = 'client';

/** Writes and reads the register `x`. It calls the replicas directly, so its messages take no time and are never lost. */
export class RaftClient {
  /** Unacknowledged writes, each with the replica that received it. A replica that has restarted cannot respond. */
  private readonly waiting = new Map<string, { readonly replica: SimulatedReplica; readonly incarnation: number }>();

  constructor(
    private readonly group: ThreeReplicas,
    private readonly recorder: Recorder | undefined,
  ) {
    group.listeners.push({ observe: (observation) => this.respond(observation) });
  }

  /** @param command such as `x=1`; each command is written once. */
  write(replica: SimulatedReplica, command: string): void {
    this.record(clientName, replica.id, `write ${command}`);
    this.waiting.set(command, { replica, incarnation: replica.incarnation });
    replica.give({ kind: 'propose', proposals: [{ id: this.group.clock.now, data: bytesOf(command) }] });
  }

  read(replica: SimulatedReplica): void {
    this.record(clientName, replica.id, 'read x');
    this.group.read(replica);
  }

  private respond({ replica, effects }: Observation): void {
    for (const command of effects.committed.map(valueOf)) {
      const requested = this.waiting.get(command);
      if (requested?.replica !== replica || requested.incarnation !== replica.incarnation) continue;
      this.waiting.delete(command);
      this.record(replica.id, clientName, `OK, ${command} is committed`);
    }
    for (const { index } of effects.reads) {
      const last = logOf(replica)
        .slice(0, index)
        .findLast(({ kind }) => kind === 'command');
      const result = `read returns ${last === undefined ? 'no value' : valueOf(last)}`;
      this.record(replica.id, clientName, index === undefined ? 'read rejected: not the leader' : result);
    }
  }

  private record(from: string, to: string, text: string): void {
    this.recorder?.send(from, to, { topic: 'order', isAnswer: to === clientName, text })();
  }
}
