import type { LogIndex, Term } from '@quorumkit/raft';
import { GroupExistsError } from '../../primitives/errors/leader-errors.js';
import type { GroupOptions } from '../../group/options/group-options.js';
import { type GroupConfig, parseGroupOptions } from '../../group/options/parse-group-options.js';
import { IdentityFile } from '../../group/identity/identity-file.js';
import { FileLogStore } from '../../log-store/file-log-store.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import { isEmptyStore } from '../../group/runtime/first-start.js';
import { genesis, type SharedLog } from '../../log-store/shared-log.js';
import { originOfExport } from '../../wire/group-id/group-origin.js';
import { decodeExport, type ExportedState } from './exported-state.js';

/**
 * Creates a new group from the state that another group has exported with `HostedGroup.exportState`. The two groups may
 * use different engines. Log indexes and terms continue from those of the export, so fencing tokens, idempotency keys
 * and any values that the application derives from them remain valid.
 *
 * Call this function while no member of the new group is running. With embedded Raft, each member has its own log, so
 * call it once for each member, with that member's options, before the first member starts. On PostgreSQL and etcd,
 * call it only once.
 *
 * With embedded Raft, the new group rejects the members of the old one, and any member that was given another export.
 *
 * @param options - The options of the new group.
 * @param exported - The result of `exportState` on the old group.
 * @throws `GroupExistsError` if the new group already has a log. Nothing is changed in that case.
 * @throws `StorageDamagedError` if `exported` is not an export that this release can read.
 * @example
 * ```ts
 * await foundGroup({ ...oldOptions, engine: postgres(process.env.DATABASE_URL), members: [self] }, exported);
 * ```
 */
export async function foundGroup(options: GroupOptions, exported: Uint8Array): Promise<void> {
  const config = parseGroupOptions(options, 0);
  const state = decodeExport(exported);
  if (config.sharedLog === undefined) return foundInFolder(config, state, originOfExport(exported));
  const log = config.sharedLog.open(config.name);
  try {
    await foundOnServer(log, { ...state, group: config.name, server: config.sharedLog.server });
  } finally {
    await log.close();
  }
}

async function foundInFolder(
  { name, dataDir }: GroupConfig,
  { index, term, data }: ExportedState,
  origin: string,
): Promise<void> {
  const store = new FileLogStore({ dataDir, groupName: name, onFailure: () => undefined });
  const stored = await store.open();
  try {
    if (!isEmptyStore(stored)) throw new GroupExistsError(name, dataDir);
    // The origin is stored first, because a member with the log but without the origin could join the old group.
    await new IdentityFile(nodeFileOps, dataDir, name).write({ origin });
    await store.append({
      sequence: 0,
      // Storing the term ensures that the first leader has a higher term than every leader of the old group.
      hardState: { term: term as Term, votedFor: undefined },
      truncateFrom: undefined,
      entries: [],
      snapshot: { index: index as LogIndex, term: term as Term, data },
    });
  } finally {
    await store.close();
  }
}

async function foundOnServer(
  log: SharedLog,
  { group, server, index, term, data }: ExportedState & { readonly server: string },
): Promise<void> {
  await log.open();
  const first = genesis.slot + 1;
  const [written] = await log.read(first, 1);
  if (written !== undefined || (await log.loadSnapshot()) !== undefined) throw new GroupExistsError(group, server);
  await log.saveSnapshot({ index, term, slot: first, after: genesis.id }, data);
}
