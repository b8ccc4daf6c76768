import type { Inbox, InboxRow } from '../../src/log-store/inbox.js';
import type { SharedLog, SharedLogEngine, Slot } from '../../src/log-store/shared-log.js';
import { type Clock, sleep } from '../../src/primitives/clock.js';
import { memoryEngine } from '../http/memory-engine.js';

/** The connection of one process. Its calls reach the server in order, each after a random delay. */
export interface Link {
  isDead: boolean;
  /** Called before and after each statement about the inbox. It may kill the process, or throw to fail the call. */
  step(): void;
}

/** A server in memory and in virtual time, whose request log has an inbox. */
export class SimulatedInbox {
  readonly logs = new Map<string, Slot[]>();
  rows: InboxRow[] = [];
  private readonly memory = memoryEngine(undefined, this.logs);
  private lastPosition = 0;

  constructor(
    private readonly clock: Clock,
    private readonly random: () => number,
  ) {}

  begin(): { query(text: string, values: string[]): Promise<void>; commit(): void } {
    const inserted: InboxRow[] = [];
    return {
      query: async (_, [record = '']) =>
        void inserted.push({ position: ++this.lastPosition, record: Buffer.from(record) }),
      commit: () => (this.rows = [...this.rows, ...inserted].sort((left, right) => left.position - right.position)),
    };
  }

  engineOf(link: Link, { hasInbox }: { readonly hasInbox: boolean }): SharedLogEngine {
    let queue: Promise<unknown> = Promise.resolve();
    const travel = async (): Promise<void> => {
      await sleep(this.clock, Math.floor(this.random() * 12));
      if (link.isDead) throw new Error('the process was killed');
    };
    const remote =
      <Values extends unknown[], Result>(call: (...values: Values) => Result, step = (): void => undefined) =>
      (...values: Values): Promise<Awaited<Result>> => {
        const sent = queue
          .then(step)
          .then(travel)
          .then(() => call(...values));
        queue = Promise.allSettled([sent]);
        return sent.then(async (result) => (step(), await travel(), result)) as Promise<Awaited<Result>>;
      };
    const open = (name: string): SharedLog => {
      const log = this.memory.open(name);
      const slots = this.logs.get(name) as Slot[];
      const appendAtEnd = async (_: unknown, id: string, record: Uint8Array): Promise<number> => {
        if (!slots.some((slot) => slot.id === id)) void log.append(slots.length, slots.at(-1)?.id ?? '', id, record);
        return slots.findIndex((slot) => slot.id === id);
      };
      const inbox: Inbox = {
        prepare: async () => undefined,
        insertionOf: (record) => ({ text: '', values: [Buffer.from(record).toString()], problemOf: () => undefined }),
        mayHaveRows: remote(() => this.rows.length > 0),
        read: remote(() => ({ rows: this.rows.slice(0, 3), end: this.rows.at(-1)?.position ?? 0 }), link.step),
        moveToLog: remote((positions, ...write) => {
          const others = this.rows.filter(({ position }) => !positions.includes(position));
          if (others.length + positions.length !== this.rows.length) return 'refused';
          this.rows = others;
          return appendAtEnd(...write);
        }, link.step),
      };
      const calls = { append: remote(log.append), read: remote(log.read), appendAtEnd: remote(appendAtEnd) };
      return { ...log, ...calls, last: remote(() => slots.at(-1)), ...(hasInbox && { inbox }) };
    };
    const tablesOf = () => ({ database: 'shop', schema: 'quorumkit' });
    return { ...this.memory, leaseMs: 2000, open, ...(hasInbox && { tablesOf }) };
  }
}
