import { Observer, type Visit } from './observer.js';
import { createRow, type PausePoint } from './row.js';

interface Steps {
  readonly observer: Observer;
  /** The read whose load the write overlaps. */
  readonly first: Visit;
  /** A read by another caller, on the same instance. */
  readonly second: Visit;
  readonly all: readonly Visit[];
  write(): Promise<void>;
}

/** Runs `action` while the load of the first read is paused. It may return reads that are still in flight. */
async function whilePaused(
  { observer, first }: Steps,
  point: PausePoint,
  action: () => Promise<Promise<void>[] | void>,
) {
  const { reached, resume } = observer.row.pauseAt(point);
  const read = observer.read(first);
  await Promise.race([reached, read]);
  const others = await action().finally(resume);
  await Promise.all([read, ...(others ?? [])]);
}

/**
 * Starts a read, and waits until it has finished or is waiting for the paused load. The latter is not observable, so a
 * later read of another row on the same path stands in for it. The results must be correct in any order.
 */
async function startRead({ observer }: Steps, visit: Visit): Promise<Promise<void>[]> {
  const read = observer.read(visit);
  const other = createRow(observer.row.reader);
  await new Observer(other).read({ ...visit, id: String(other.number) });
  return [read];
}

function writeAndRead(steps: Steps): Promise<Promise<void>[]> {
  return steps.write().then(() => startRead(steps, steps.first));
}

/** When the write happens. All reads are repeated afterwards. */
export const timings = {
  'before and after a load': async ({ observer, first, write }) => {
    await write();
    await observer.read(first);
    await write();
  },
  'after the loads': ({ observer, all, write }) => observer.readEach(all).then(write),
  'after concurrent loads': (steps) =>
    whilePaused(steps, 'query', () => startRead(steps, steps.second)).then(steps.write),
  'during a load': (steps) => whilePaused(steps, 'query', steps.write),
  'during a load, with a late reader': (steps) => whilePaused(steps, 'query', () => writeAndRead(steps)),
  'during the outer load': (steps) => whilePaused(steps, 'inner read', steps.write),
  'during the outer load, with a late reader': (steps) => whilePaused(steps, 'inner read', () => writeAndRead(steps)),
} satisfies Record<string, (steps: Steps) => Promise<void>>;

export type Timing = keyof typeof timings;
