import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePort } from '@quorumkit/leader/testing';
import { until } from '@toystore/harness';
import type { ReplicaOrder, ReplicaReport } from './replicated-log-protocol.js';

export type Proposed = Extract<ReplicaReport, { kind: 'proposed' }>;

interface Replica {
  readonly process: ChildProcess;
  leads: boolean;
}

export const payloadBytes = 240;

/** Three processes that share a replicated log. The leader's process proposes the benchmark's commands. */
export class LogGroup {
  private constructor(private readonly replicas: readonly Replica[]) {}

  /** @param server the URL of the database that stores the log, or undefined for embedded Raft in `folder` */
  static async start(folder: string, server: string | undefined): Promise<LogGroup> {
    const members: { id: string; url: string; priority: number }[] = [];
    for (const id of ['a', 'b', 'c'])
      members.push({ id, url: `http://127.0.0.1:${await freePort()}`, priority: members.length + 1 });
    const shared = { MEMBERS: JSON.stringify(members), ...(server === undefined ? {} : { LOG_SERVER: server }) };
    const replicas = members.map(({ id }) => startReplica({ ...shared, NODE_ID: id, DATA_DIR: join(folder, id) }));
    const group = new LogGroup(replicas);
    try {
      await group.leader();
      return group;
    } catch (error) {
      await group.stop();
      throw error;
    }
  }

  async propose(proposers: number, durationMs: number): Promise<Proposed> {
    const order: ReplicaOrder = { kind: 'propose', proposers, durationMs, payloadBytes };
    for (let attempt = 1; attempt <= 10; attempt++) {
      const leader = await this.leader();
      leader.process.send(order);
      const proposed = await proposedBy(leader);
      if (!proposed.interrupted) return proposed;
    }
    throw new Error(
      'ten consecutive rounds were interrupted by a leader change: the machine is too busy for this measurement',
    );
  }

  async stop(): Promise<void> {
    await Promise.all(this.replicas.map(stopReplica));
  }

  private leader(): Promise<Replica> {
    return until('a replica is the leader', () => this.replicas.find(({ leads }) => leads));
  }
}

function startReplica(env: Record<string, string>): Replica {
  const profileDir = process.env['BENCH_PROFILE'];
  const child = fork(new URL('replicated-log-replica.js', import.meta.url), {
    env: { ...process.env, ...env },
    ...(profileDir !== undefined && { execArgv: ['--cpu-prof', `--cpu-prof-dir=${profileDir}`] }),
  });
  const replica: Replica = { process: child, leads: false };
  child.on('message', (report: ReplicaReport) => {
    if (report.kind === 'role') replica.leads = report.leads;
  });
  return replica;
}

async function proposedBy({ process: child }: Replica): Promise<Proposed> {
  for (;;) {
    const [report] = (await once(child, 'message')) as [ReplicaReport];
    if (report.kind === 'proposed') return report;
  }
}

async function stopReplica({ process: child }: Replica): Promise<void> {
  if (child.exitCode !== null) return;
  const exited = once(child, 'exit');
  const order: ReplicaOrder = { kind: 'stop' };
  child.send(order);
  await exited;
}
