import { Server } from 'node:http';
import { Server as TlsServer } from 'node:https';

import { Logger, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost, type ModuleRef } from '@nestjs/core';
import type { ElectionState, HostedGroup } from '@quorumkit/leader';
import { distinctUntilChanged, type Subscription } from 'rxjs';

import { CacheOptionsError } from '../calls/options-error.js';
import { systemScheduler } from '../calls/scheduler.js';
import { invariant } from '../core/invariant.js';
import { CacheInstance } from '../instances/cache-instance.js';
import type { InstanceGroup } from '../instances/instance-group.js';
import type { InstanceConfig } from '../instances/instance-options.js';
import type { CallResponse, Call } from '../instances/messages.js';
import type { CacheStore } from '../serving/cache-store.js';
import { findGroup } from './find-group.js';
import { InstanceStreams } from './instance-streams.js';

/** Connects a `CacheInstance` to a group of `LeaderModule`, and runs it from application startup until shutdown. */
export class GroupMember implements InstanceGroup, OnModuleInit, OnApplicationShutdown {
  readonly instance: CacheInstance;
  private joined: { readonly group: HostedGroup; readonly streams: InstanceStreams; state: ElectionState } | undefined;
  private following: Subscription | undefined;

  constructor(
    private readonly store: CacheStore,
    private readonly application: ModuleRef,
    config: InstanceConfig,
    private readonly groupName: string | undefined,
  ) {
    this.instance = new CacheInstance(store, this, config, systemScheduler, new Logger('CoherentCache'));
  }

  onModuleInit(): void {
    const { instance } = this;
    const { groups, group } = findGroup(this.application, this.groupName);
    this.rejectHttp2();
    const streams = new InstanceStreams(groups, group, this.store.config.name);
    const service = streams.service(instance);
    groups.memberStreams.add(group, streams.path, service);
    // The cache must finish its writes and release its lease before leadership is transferred. No Nest hook is early
    // enough, because an application with jobs transfers leadership before the first `onModuleDestroy`.
    group.beforeHandOver(() => instance.leave());
    const joined = (this.joined = { group, streams, state: group.election.state() });
    this.following = group.election.state$.pipe(distinctUntilChanged(namesSameLeader)).subscribe((state) => {
      joined.state = state;
      instance.leaderChanged();
    });
    void groups.started.then(() => {
      // An observer (a process that is not a member of the election group) takes no lease. It is usually a script,
      // which often exits without a shutdown, and writes would then have to wait for its lease to expire.
      if (group.isObserver) void instance.leave();
      instance.start();
    });
  }

  onApplicationShutdown(): void {
    this.following?.unsubscribe();
    this.instance.stop();
    this.joined = undefined;
  }

  leader(): ReturnType<InstanceGroup['leader']> {
    const state = this.joined?.state;
    return state?.leaderUrl === undefined ? undefined : { term: state.term, isSelf: state.role === 'leader' };
  }

  async proveLeadership(): Promise<number> {
    invariant(this.joined !== undefined, 'only a group member can be the leader');
    return (await this.joined.group.election.verifyLeader()).term;
  }

  call(term: number, call: Call): Promise<CallResponse> {
    invariant(this.joined !== undefined, 'only a group member can call the leader');
    return this.joined.streams.call(this.joined.state, term, call);
  }

  hangUp(): void {
    this.joined?.streams.hangUp();
  }

  slowness(): string | undefined {
    return this.joined?.group.replica?.slowness?.description;
  }

  private rejectHttp2(): void {
    const server: unknown = this.application.get(HttpAdapterHost, { strict: false }).httpAdapter?.getHttpServer();
    if (server === undefined || server instanceof Server || server instanceof TlsServer) return;
    throw new CacheOptionsError('acrossInstances', [
      'instances connect to each other with an HTTP/1.1 upgrade, which this server does not support: terminate HTTP/2 in a proxy in front of it',
    ]);
  }
}

function namesSameLeader(one: ElectionState, other: ElectionState): boolean {
  return (['term', 'role', 'leader', 'leaderUrl'] as const).every((field) => one[field] === other[field]);
}
