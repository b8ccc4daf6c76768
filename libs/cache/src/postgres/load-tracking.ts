import type { TrackedTerms } from '../serving/followed-database.js';
import type { FinishedLoad } from './dependencies.js';
import { nextTurn } from './next-turn.js';
import { ReadScope } from './tracking/read-scope.js';
import type { ReadTracker } from './tracking/read-tracker.js';

export interface LoadToTrack<T> {
  readonly terms: TrackedTerms;
  /** The database reads of the HTTP request. Set only for a route handler whose request was tracked from its start. */
  readonly request: ReadScope | undefined;
  readonly startedAt: number;
  /**
   * True until a load of the route has been cacheable. Until then, the cache also waits for queries that the handler
   * did not await, because they may be writes.
   */
  readonly isFirst: boolean;
  load(): Promise<T>;
}

export type ObservedLoad<T> = { readonly loaded: T } & Pick<
  FinishedLoad,
  'scope' | 'own' | 'hasWaited' | 'isScopeUncertain' | 'since'
>;

/** Runs a cache load in its own `ReadScope`, and collects the database reads that its value may be built from. */
export async function observeLoad<T>(
  tracker: ReadTracker,
  { terms, request, startedAt, isFirst, load }: LoadToTrack<T>,
): Promise<ObservedLoad<T>> {
  const { open } = tracker;
  const isRoute = terms.request !== undefined;
  const isScopeUncertain = isRoute && (request === undefined || !tracker.current.isWithin(request));
  const own = new ReadScope((request ?? open)?.since ?? startedAt, isRoute ? request : tracker.current);
  const scope = request ?? own;
  if (isScopeUncertain) scope.borrow(tracker.current);

  // Detect whether the load waits for I/O. A `nextTick` callback that is scheduled from a microtask runs after all
  // pending promise callbacks, and before any I/O.
  let hasLeftTurn = false;
  queueMicrotask(() => process.nextTick(() => (hasLeftTurn = true)));
  let isRunning = true;
  own.isRunning = () => isRunning;
  const loaded = await tracker.run(own, load).finally(() => (isRunning = false));
  const hasWaited = hasLeftTurn;

  // Wait for queries that the load did not await. They reach the driver within one event loop turn if a connection is
  // free.
  if (isFirst || own.connectionsAwaited > 0) await nextTurn();
  // A `wrap` function may use rows that its request read earlier, for example through an ORM's identity map.
  if (!isRoute && terms.tables === undefined && open !== undefined) own.borrow(open.outermost(tracker.background));
  for (const read of scope.reads.keys())
    if (read.kind === 'statement' && read.server.pending !== undefined) await read.server.pending;
  const since = isRoute ? (terms.since ?? startedAt) : own.since;
  return { loaded, scope, own, hasWaited, isScopeUncertain, since };
}
