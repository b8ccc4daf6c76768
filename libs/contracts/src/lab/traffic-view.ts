/** The load that the simulated shoppers should generate. They stop automatically after `seconds`. */
export interface TrafficSettings {
  /** Requests per second, over all shoppers. */
  readonly perSecond: number;
  /** The fraction of requests that are orders, from 0 to 1. The other requests are product reads. */
  readonly orderShare: number;
  readonly seconds: number;
}

export const trafficLimits = { perSecondMax: 200, secondsMax: 600 } as const;

/**
 * An event to mark on the chart: an action on the store, or something that the store did itself, such as an election.
 */
export interface TrafficMark {
  readonly kind: 'kill' | 'pause' | 'cut' | 'fault' | 'mend' | 'election';
  readonly text: string;
  readonly agoMs: number;
  /**
   * The outage after a kill, pause, cut or fault, in ms. This is the longest interval without an acknowledged order, up
   * to the first acknowledgement of an order that was sent after the event. It is null if no orders are being sent, and
   * for harmless events.
   */
  readonly silentMs: number | null;
  /** Whether the outage in order processing that followed this event (see `silentMs`) is still in progress. */
  readonly isSilent: boolean;
}

/** The result of comparing the acknowledged orders with the orders that the replicas store. */
export interface TrafficCheck {
  /**
   * A `running` check happens under load, and checks each order once. A `whole` check covers all orders and every
   * invariant while the store is idle.
   */
  readonly kind: 'running' | 'whole';
  readonly checked: number;
  readonly lost: number;
  readonly doubled: number;
  /** Messages about problems other than lost or duplicated orders, and about replicas that could not be queried. */
  readonly remarks: readonly string[];
  /** Whether the check found no problem. */
  readonly ok: boolean;
}

/** The last 30 seconds of traffic. Each series has one value per tick, oldest first. */
export interface TrafficView {
  /** `leaving` means that the load is stopping: pending requests finish, and all orders are then verified. */
  readonly state: 'idle' | 'shopping' | 'leaving';
  readonly wish: TrafficSettings | null;
  readonly remainingMs: number;
  readonly tickMs: number;
  /** The number of acknowledged orders in each tick. */
  readonly orders: readonly number[];
  readonly reads: readonly number[];
  /** The latency of the orders in the second before each tick, or null if there were no orders. */
  readonly p50Ms: readonly (number | null)[];
  readonly p99Ms: readonly (number | null)[];
  /** The events to mark on the chart, oldest first. */
  readonly marks: readonly TrafficMark[];
  /** Totals since the traffic started. */
  readonly totals: {
    readonly orders: number;
    readonly reads: number;
    /** Orders that were rejected, or that never received a response. */
    readonly unplaced: number;
    readonly longestSilenceMs: number;
  };
  /** The latest check for lost or duplicated orders, or null before the first one. */
  readonly check: TrafficCheck | null;
}
