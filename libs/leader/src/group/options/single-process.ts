import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import type { GroupOptions } from './group-options.js';
import type { RaftEngine } from './raft-engine.js';

const singleProcessMark = Symbol.for('@quorumkit/leader:single-process');

/**
 * Runs a group's jobs and hooks in this process alone, as `@Cron` would. It needs no disk, secret or route, and ignores
 * the settings for them. Use it for installations without PostgreSQL that have only one instance, because every
 * instance runs every job.
 *
 * A restart forgets the history, the pauses and the schedules that were created at run time, and fencing tokens start
 * again at 1. A group with a state machine fails the start with an `InvalidOptionsError`.
 *
 * @example
 * ```ts
 * LeaderModule.forRoot({ engine: url ? postgres(url) : singleProcess() });
 * ```
 */
export function singleProcess(): RaftEngine {
  return { kind: 'raft', tuning: {}, [singleProcessMark]: true } as RaftEngine;
}

export function isSingleProcess(engine: GroupOptions['engine']): boolean {
  return Object.hasOwn(engine ?? {}, singleProcessMark);
}

/** Returns the options of a group whose only member is `nodeId`, with a log in memory and no network. */
export function inMemoryGroup(name: string, nodeId: string): GroupOptions {
  return {
    name,
    nodeId,
    members: [{ id: nodeId, url: `http://${nodeId}.invalid`, priority: 1 }],
    dataDir: 'memory',
    auth: 'none',
    logStore: new MemoryLogStore({ name }),
    transport: { open: () => undefined, send: () => undefined, close: () => Promise.resolve() },
  };
}
