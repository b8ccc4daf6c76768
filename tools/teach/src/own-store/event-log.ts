const eventsMax = 500;
const latestLinesMax = 60;

export interface LoggedEvent {
  readonly text: string;
  /** Counts all events, including those that have been dropped. */
  readonly position: number;
  readonly isFolded: boolean;
  /** Whether a service was killed or started. */
  isLifecycle?: boolean;
  /** The number with which the store has acknowledged this request. */
  orderNumber?: number;
}

/** The requests and faults of one check, from which its evidence is selected. */
export class EventLog {
  private events: LoggedEvent[] = [];
  private count = 0;
  private isFolding = false;

  /** Old events are dropped, except for those that can explain a lost order. */
  add(text: string): LoggedEvent {
    const event = { text, position: this.count++, isFolded: this.isFolding };
    const old = this.events.at(-eventsMax);
    if (old && !old.isLifecycle && old.orderNumber === undefined) this.events.splice(-eventsMax, 1);
    this.events.push(event);
    return event;
  }

  clear(): void {
    this.events = [];
  }

  /** Leaves the events of `action` out of the evidence, unless the failure names them. */
  async fold(action: () => Promise<void>): Promise<void> {
    this.isFolding = true;
    try {
      await action();
    } finally {
      this.isFolding = false;
    }
  }

  /** The latest events. With an order number, also every request that received it, and every kill and start. */
  evidence(orderNumber?: number): string[] {
    const latest = new Set(
      runsOf(this.events.filter(({ isFolded }) => !isFolded))
        .slice(-latestLinesMax)
        .flat(),
    );
    const explainsOrder = (event: LoggedEvent): boolean =>
      orderNumber !== undefined && (event.isLifecycle === true || event.orderNumber === orderNumber);
    const runs = runsOf(this.events.filter((event) => latest.has(event) || explainsOrder(event)));
    return runs.flatMap(([{ text, position }, ...repeats], at) => {
      const line = repeats.length === 0 ? text : `${text} (${repeats.length + 1} times)`;
      const omitted = (runs[at + 1]?.[0].position ?? this.count) - position - repeats.length - 1;
      return omitted === 0 ? [line] : [line, `(${omitted} ${omitted === 1 ? 'line is' : 'lines are'} not shown.)`];
    });
  }
}

type Run = [LoggedEvent, ...LoggedEvent[]];

/** Groups the immediate repeats of each event. */
function runsOf(events: readonly LoggedEvent[]): Run[] {
  const runs: Run[] = [];
  for (const event of events) {
    const run = runs.at(-1);
    if (run?.[0].text === event.text && run[0].position + run.length === event.position) run.push(event);
    else runs.push([event]);
  }
  return runs;
}
