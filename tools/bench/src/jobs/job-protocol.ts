import type { JobRow } from '@quorumkit/leader';

export interface MemberSetup {
  readonly nodeId: string;
  readonly members: readonly { readonly id: string; readonly url: string }[];
  readonly dataDir: string;
  /** Undefined: the members keep the log. */
  readonly server: string | undefined;
  readonly group: string;
  /** 1: the job is due every second. More: each is due once a minute. */
  readonly jobCount: number;
  readonly clockAheadMs: number;
}

export interface Call {
  readonly dueAt: number;
  readonly attempt: number;
  readonly at: number;
}

/** What a member can be asked. */
export interface MemberAnswers {
  status(): { readonly serving: boolean; readonly isReady: boolean; readonly term: number };
  history(): Promise<readonly JobRow[]>;
  setClock(aheadMs: number): void;
  /** When no job is due or running: how long this member has served, and its longest stall. Undefined: deposed. */
  settle(): Promise<{ readonly servedMs: number; readonly stallMs: number } | undefined>;
  weigh(): { readonly heapBytes: number; readonly snapshotBytes: number; readonly snapshotMs: number };
}

export type Question = readonly [name: keyof MemberAnswers, argument: number];
export type MemberMessage = { readonly call: Call } | { readonly answer: unknown };
