import type { ReplicaId } from '../../ids.js';
import type { Envelope } from '../../message.js';
import type { Observation, SimulatedReplica } from '../simulated-replica.js';
import type { TraceEvent } from '../../trace.js';
import { PropertyViolation, type Checker } from './checker.js';

/**
 * Checks that at most one leader is elected in a given term (Raft figure 3). A member that has lost its data and has a
 * new `storeId` counts as a different server.
 */
export class ElectionSafety implements Checker {
  private readonly leaders = new Map<number, string>();

  observe({ replica, effects }: Observation): void {
    for (const event of effects.trace) {
      if (event.kind !== 'becameLeader') continue;
      const leader = nameOf(replica.id, replica.disk.storeId);
      const other = this.leaders.getOrInsert(event.term, leader);
      if (other !== leader) {
        throw new PropertyViolation('Election Safety', `${other} and ${leader} both lead term ${event.term}`);
      }
    }
  }
}

/**
 * Checks that a replica grants at most one vote per term, even across restarts (Raft figure 2), and that a new leader
 * counted only votes that were granted to it in that term. The checker observes the messages that the processes
 * actually send.
 */
export class OneVoteATerm implements Checker {
  /** The candidate that received each vote, by term and then by voter. */
  private readonly votes = new Map<number, Map<string, ReplicaId>>();

  /** @param storeId Identifies the sender's storage. A replica whose disk was replaced counts as a different voter. */
  observeSent({ from, to, message }: Envelope, storeId: number): void {
    if (message.kind === 'voteResponse' && message.granted) this.record(nameOf(from, storeId), message.term, to);
    if (message.kind === 'voteRequest') this.record(nameOf(from, storeId), message.term, from);
  }

  observe({ replica, after, effects }: Observation): void {
    for (const event of effects.trace) {
      if (event.kind !== 'becameLeader') continue;
      for (const voter of event.votes) {
        const member = after.members.find(({ id, kind }) => id === voter && kind === 'voter');
        this.checkGiven(
          member === undefined ? `${voter}, no voter,` : nameOf(voter, member.storeId),
          event.term,
          replica.id,
        );
      }
      this.checkOwnVote(replica, event);
    }
  }

  /** Checks that a leader's own vote is durable if it was counted, so that a restart cannot undo it. */
  private checkOwnVote(
    { id, disk }: SimulatedReplica,
    { term, votes }: Extract<TraceEvent, { kind: 'becameLeader' }>,
  ): void {
    const { hardState } = disk;
    if (!votes.includes(id) || hardState.term > term || (hardState.term === term && hardState.votedFor === id)) return;
    throw new PropertyViolation(
      'One Vote a Term',
      `${id} leads term ${term} by its own vote, which is not on its disk`,
    );
  }

  private checkGiven(voter: string, term: number, leader: ReplicaId): void {
    if (voter === leader || voter.startsWith(`${leader} `)) return;
    if (this.votes.get(term)?.get(voter) === leader) return;
    throw new PropertyViolation(
      'One Vote a Term',
      `${leader} leads term ${term} by a vote that ${voter} did not give it`,
    );
  }

  private record(voter: string, term: number, candidate: ReplicaId): void {
    const other = this.votes.getOrInsertComputed(term, () => new Map()).getOrInsert(voter, candidate);
    if (other !== candidate) {
      throw new PropertyViolation(
        'One Vote a Term',
        `${voter} voted for ${other} and for ${candidate} in term ${term}`,
      );
    }
  }
}

function nameOf(id: ReplicaId, storeId: number): string {
  return storeId === 0 ? id : `${id} (store ${storeId})`;
}
