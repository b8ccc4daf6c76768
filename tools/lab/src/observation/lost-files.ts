import { setTimeout as sleep } from 'node:timers/promises';
import { queryFailedChecks } from './failed-checks.js';
import type { ServicePeer } from './service-peers.js';
import type { ServiceStatus } from './status-report.js';

const watchIntervalMs = 2_000;
/** The time within which all members notice a deletion. The advice depends on how many of them are affected. */
const noticedWithinMs = 1_200;

/** Returns the processes that have lost the files of their logs. */
export function withLostFiles(services: readonly ServiceStatus[]): readonly ServiceStatus[] {
  return services.filter(({ storage }) => storage === 'missing');
}

/**
 * Returns the members that cannot write their logs, of each group that lacks a majority because of them.
 *
 * @param mayBeWriting - Selects the members that count towards the majority although they do not respond.
 */
export function blockingMembers(
  services: readonly ServiceStatus[],
  mayBeWriting: (member: ServiceStatus) => boolean = () => false,
): readonly ServiceStatus[] {
  return (['catalog', 'order'] as const).flatMap((kind) => {
    const members = services.filter((service) => service.kind === kind);
    const writing = members.filter((each) => (each.term !== null && each.storage === undefined) || mayBeWriting(each));
    return writing.length > members.length / 2 ? [] : members.filter(({ storage }) => storage !== undefined);
  });
}

/** Names the processes that have lost their files, and what to do. Returns no lines if there are none. */
export function lostFilesLines(services: readonly ServiceStatus[]): readonly string[] {
  const lost = withLostFiles(services);
  if (lost.length === 0) return [];
  const names = lost.map(({ name }) => name).join(', ');
  const flag = lost.some(({ pid }) => pid === null) ? ', with the same --env' : '';
  return [
    `DATA FILES ARE MISSING: the log files of ${names} were deleted, moved or replaced.`,
    withLostFiles(blockingMembers(services)).length > 0
      ? `Do not stop the store, because its data may exist only in memory. Save it now${flag}: npm run lab -- export FILE\nThen import that file into a new folder (docs/store/backup.md).`
      : 'The other members have all data. Follow docs/store/runbook.md#rebuild-a-member.',
  ];
}

export interface WatchedStore {
  /** Returns the running order replicas and catalogs. */
  readonly members: () => readonly ServicePeer[];
  readonly services: () => Promise<readonly ServiceStatus[]>;
}

/**
 * Reports lost files, and again whenever the finding changes.
 *
 * @returns A function that stops watching.
 */
export function watchLostFiles(store: WatchedStore, report: (message: string) => void): () => void {
  let reported = '';
  let isStopped = false;
  const check = async (): Promise<void> => {
    // Readiness is queried first, because a status request makes the catalog hash its whole state.
    const isSuspected = (await Promise.all(store.members().map(lacksFiles))).includes(true);
    if (isSuspected && reported === '') await sleep(noticedWithinMs, undefined, { ref: false });
    const finding = isSuspected ? lostFilesLines(await store.services()).join('\n') : '';
    if (isStopped) return;
    if (finding !== '' && finding !== reported) report(finding);
    reported = finding;
    timer.refresh();
  };
  const timer = setTimeout(() => void check(), watchIntervalMs).unref();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

/** Queries whether a process has lost the files of its log. Resolves to false if it does not respond. */
export async function lacksFiles(peer: ServicePeer): Promise<boolean> {
  return (await queryFailedChecks(peer))?.['files'] !== undefined;
}
