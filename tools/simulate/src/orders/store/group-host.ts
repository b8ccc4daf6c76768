import 'reflect-metadata';
import { Injectable, Module, type Provider } from '@nestjs/common';
import { randomStringGenerator } from '@nestjs/common/utils/random-string-generator.util.js';
import { NestFactory } from '@nestjs/core';
import {
  type Clock,
  type Election,
  type Fence,
  type GroupOptions,
  HostedGroup,
  LeaderGroups,
  LeaderModule,
  type LogStore,
  OnDeposed,
  OnElected,
  type PeerTransport,
  raft,
  type ReplicatedLog,
  ReplicatedStateMachine,
  type StateMachine,
} from '@quorumkit/leader';
import type { GroupTuning } from './group-tuning.js';

/**
 * How a simulated group member runs. `bare` uses `HostedGroup` directly, without Nest. `module` runs `LeaderModule` in
 * a Nest application, and replaces only the clock, the transport, the log store and randomness.
 */
export type HostKind = 'bare' | 'module';

export interface HostedBy {
  readonly kind: HostKind;
  readonly group: string;
  readonly nodeId: string;
  readonly members: readonly { readonly id: string; readonly priority: number }[];
  /** The id and priority with which this process joins the group, if it is not one of the initial members. */
  readonly joining?: { readonly id: string; readonly priority: number } | undefined;
  readonly clock: Clock;
  readonly logStore: LogStore;
  readonly transport: PeerTransport;
  readonly seed: number;
  readonly tuning: GroupTuning;
  readonly stateMachine: StateMachine;
  readonly elected: (fence: Fence, signal: AbortSignal) => void | Promise<void>;
  readonly deposed: () => void | Promise<void>;
  /** Called when the replica can no longer operate safely and its process must exit. */
  readonly fatal: (error: Error) => void;
}

/** A running group member in the simulation, whether it runs in a Nest application or without Nest. */
export interface Hosted {
  readonly group: HostedGroup;
  readonly election: Election;
  readonly log: ReplicatedLog;
}

export async function hostGroup(hosting: HostedBy, before: (hosted: Hosted) => void): Promise<void> {
  if (hosting.kind === 'bare') await hostBare(hosting, before);
  else await hostModule(hosting, before);
}

function optionsOf({
  group,
  nodeId,
  members,
  joining,
  clock,
  logStore,
  transport,
  seed,
  tuning,
}: HostedBy): GroupOptions {
  return {
    name: group,
    nodeId,
    members: members.map(memberOptions),
    ...(joining && { joining: memberOptions(joining) }),
    dataDir: 'memory',
    auth: 'none',
    heartbeatIntervalMs: tuning.heartbeatMs,
    electionTimeoutMs: tuning.electionTimeoutMs,
    engine: raft({ ...tuning.raft, seed }),
    limits: tuning.limits,
    clock,
    logStore,
    transport,
  };
}

/** Adds a placeholder URL to a member. It is never contacted, because the simulated network delivers all messages. */
export function memberOptions<M extends { readonly id: string; readonly priority: number }>(
  member: M,
): M & { readonly url: string } {
  return { ...member, url: `http://${member.id}.invalid` };
}

async function hostBare(hosting: HostedBy, before: (hosted: Hosted) => void): Promise<void> {
  const group = new HostedGroup(optionsOf(hosting));
  before({ group, election: group.election, log: group.log });
  await group.start({
    stateMachine: hosting.stateMachine,
    hooks: { elected: async (fence, signal) => hosting.elected(fence, signal), deposed: async () => hosting.deposed() },
    observer: {},
    onFatal: hosting.fatal,
  });
  group.replica?.allowServing();
}

async function hostModule(hosting: HostedBy, before: (hosted: Hosted) => void): Promise<void> {
  const silent = { log: nothing, warn: nothing, error: nothing, debug: nothing, fatal: nothing };
  const leaderModule = LeaderModule.forRoot({
    isGlobal: true,
    metrics: false,
    serveFrom: 'bootstrap',
    logger: silent,
    onFatal: hosting.fatal,
    groups: [optionsOf(hosting)],
  });
  const begin: Provider = {
    provide: Symbol('begin'),
    inject: [LeaderGroups],
    useFactory: (groups: LeaderGroups) => {
      const group = groups.find(hosting.group);
      if (group === undefined) throw new Error(`the module does not host ${hosting.group}`);
      before({ group, election: group.election, log: group.log });
    },
  };
  @Module({ imports: [leaderModule], providers: [machineProvider(hosting), hooksProvider(hosting), begin] })
  class SimulatedModule {}
  renewIdsOfNest();
  await NestFactory.createApplicationContext(SimulatedModule, { logger: false, abortOnError: false });
}

/**
 * Makes Nest refill its global pool of random ids, which it does with `Math.random`. This keeps simulations
 * deterministic: otherwise, earlier runs would decide which simulated process refills the pool, and so change that
 * process's later random numbers.
 */
function renewIdsOfNest(): void {
  const { random } = Math;
  let isRenewed = false;
  Math.random = () => {
    isRenewed = true;
    return random();
  };
  // Take ids until Nest refills its pool of random ids, which holds fewer than 1000.
  for (let taken = 0; taken < 1000 && !isRenewed; taken++) randomStringGenerator();
  Math.random = random;
}

function machineProvider({ group, stateMachine }: HostedBy): Provider {
  // The module discovers a state machine by its decorated class, so this class wraps the existing object.
  @ReplicatedStateMachine(group)
  class SimulatedMachine implements StateMachine {
    readonly commands = stateMachine.commands ?? 0;
    apply = stateMachine.apply.bind(stateMachine);
    snapshot = stateMachine.snapshot.bind(stateMachine);
    restore = stateMachine.restore.bind(stateMachine);
  }
  return SimulatedMachine;
}

function hooksProvider({ group, elected, deposed }: HostedBy): Provider {
  @Injectable()
  class SimulatedHooks {
    @OnElected(group)
    async elected(fence: Fence, signal: AbortSignal): Promise<void> {
      await elected(fence, signal);
    }

    @OnDeposed(group)
    async deposed(): Promise<void> {
      await deposed();
    }
  }
  return SimulatedHooks;
}

function nothing(): void {}
