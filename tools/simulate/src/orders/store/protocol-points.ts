/**
 * Every point on an order's request path at which a fault can be injected, in order. `where` is the process that
 * reaches the point.
 *
 * An order normally takes one consensus round. `way: 'intents'` marks the points of the two-round protocol, which an
 * earlier release uses until the log contains a `sales` entry (see `TwoRounds`).
 */
export const protocolPoints = [
  { name: 'order arrived at frontend', where: 'frontend' },
  { name: 'order arrived at leader', where: 'leader' },
  { name: 'intent not proposed', where: 'leader', way: 'intents' },
  { name: 'intent proposed', where: 'leader', way: 'intents' },
  { name: 'intent on one follower', where: 'follower', way: 'intents' },
  { name: 'intent committed', where: 'leader', way: 'intents' },
  { name: 'debit not sent', where: 'leader', way: 'intents' },
  { name: 'debit arrived', where: 'catalog', way: 'intents' },
  { name: 'debit not logged', where: 'catalog', way: 'intents' },
  { name: 'debit logged', where: 'catalog', way: 'intents' },
  { name: 'sale not sent', where: 'leader' },
  { name: 'sale arrived', where: 'catalog' },
  { name: 'sale not logged', where: 'catalog' },
  { name: 'sale logged', where: 'catalog' },
  { name: 'DELETE arrived', where: 'frontend' },
  { name: 'invalidation half done', where: 'catalog' },
  { name: 'invalidation done', where: 'catalog' },
  { name: 'debit answered', where: 'catalog', way: 'intents' },
  { name: 'debit answer received', where: 'leader', way: 'intents' },
  { name: 'outcome not proposed', where: 'leader', way: 'intents' },
  { name: 'outcome proposed', where: 'leader', way: 'intents' },
  { name: 'outcome on one follower', where: 'follower', way: 'intents' },
  { name: 'outcome committed', where: 'leader', way: 'intents' },
  { name: 'sale answered', where: 'catalog' },
  { name: 'sale answer received', where: 'leader' },
  { name: 'record not proposed', where: 'leader' },
  { name: 'record proposed', where: 'leader' },
  { name: 'record on one follower', where: 'follower' },
  { name: 'record committed', where: 'leader' },
  { name: 'order answered', where: 'leader' },
  { name: 'answer received', where: 'frontend' },
  { name: 'shopper answered', where: 'frontend' },
  { name: 'term begins with open intents', where: 'leader', way: 'intents' },
  { name: 'session not opened', where: 'leader' },
  { name: 'session logged', where: 'catalog' },
  { name: 'session opened', where: 'leader' },
  { name: 'session opened with open sales', where: 'leader' },
  { name: 'restock logged', where: 'catalog' },
  { name: 'snapshot taken', where: 'leader' },
] as const;

export type ProtocolPoint = (typeof protocolPoints)[number]['name'];

/** Returns the fault injection points whose name satisfies `fits`. */
export function pointsCalled(fits: (name: string) => boolean): readonly ProtocolPoint[] {
  return protocolPoints.filter(({ name }) => fits(name)).map(({ name }) => name);
}

/** The fault injection points that exist only in the earlier order protocol, with two consensus rounds per order. */
export const pointsOfIntents: ReadonlySet<ProtocolPoint> = new Set(
  protocolPoints.flatMap((point) => ('way' in point ? [point.name] : [])),
);

export type PointWatcher = (point: ProtocolPoint, at: string) => void;

/** Counts how often each fault injection point was reached, and lets a scripted run inject its fault there. */
export class PointLog {
  readonly counts = new Map<ProtocolPoint, number>();
  /** Called synchronously whenever a simulated process reaches a fault injection point. */
  watch: PointWatcher = () => undefined;

  reach(point: ProtocolPoint, at: string): void {
    this.counts.set(point, (this.counts.get(point) ?? 0) + 1);
    this.watch(point, at);
  }
}
