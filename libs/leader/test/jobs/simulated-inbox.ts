import type { Inbox, InboxFilter, InboxPage, InboxRow } from '../../src/log-store/inbox.js';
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
  rows: (InboxRow & { readonly commit: number })[] = [];
  /** How many appends have failed because their rows were gone. */
  gone = 0;
  private commits = 0;
  private readonly memory = memoryEngine(undefined, this.logs);
  private readonly wakes = new Set<() => void>();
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
      commit: () => {
        const commit = ++this.commits;
        this.rows.push(...inserted.map((row) => ({ ...row, commit })));
        this.rows.sort((left, right) => left.position - right.position);
      },
    };
  }

  /** Moves the first row into the request log, as every instance of release 0.11.0 does when it polls. */
  async moveFirst(): Promise<void> {
    const [row] = this.rows;
    await sleep(this.clock, Math.floor(this.random() * 30));
    const slots = this.logs.get('main.requests') ?? [];
    if (row === undefined || slots.length < 2 || !this.delete([row.position])) return;
    const { calledAt, request } = JSON.parse(Buffer.from(row.record).toString());
    const record = Buffer.from(JSON.stringify({ before: 0, storedAt: calledAt, requests: [request] }));
    const last = slots.at(-1)?.id ?? '';
    await this.memory.open('main.requests').append(slots.length, last, `${last.split('-')[0]}-${slots.length}`, record);
  }

  private delete(positions: readonly number[]): boolean {
    const others = this.rows.filter(({ position }) => !positions.includes(position));
    if (others.length + positions.length !== this.rows.length) return false;
    this.rows = others;
    return true;
  }

  /** A response has only two records, so that few rows make a backlog. */
  private read({ after, texts, positions }: InboxFilter): InboxPage {
    const rows = this.rows.filter(
      ({ commit, position, record }) =>
        commit > Number(after?.from ?? 0) &&
        (positions?.includes(position) ?? true) &&
        (texts?.some((text) => Buffer.from(record).includes(text)) ?? true),
    );
    const cursor = { server: 'memory', from: String(this.commits), open: [] };
    return { positions: rows.map(({ position }) => position), rows: rows.slice(0, 2), cursor };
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
      let receipt = 0;
      const insert = (batch: number, records: readonly Uint8Array[]): void => {
        if (batch <= receipt) return;
        receipt = batch;
        const transaction = this.begin();
        for (const record of records) void transaction.query('', [Buffer.from(record).toString()]);
        transaction.commit();
      };
      const inbox: Inbox = {
        isUsable: true,
        isConnected: true,
        isPooled: false,
        prepare: async () => undefined,
        insertionOf: (record) => ({ text: '', values: [Buffer.from(record).toString()], problemOf: () => undefined }),
        insert: (...values) =>
          remote(
            insert,
            link.step,
          )(...values).catch((error: unknown) => {
            // A statement that has failed for its sender may still arrive.
            void sleep(this.clock, Math.floor(this.random() * 500)).then(() => insert(...values));
            throw error;
          }),
        announce: () => this.wakes.forEach((wake) => link.isDead || wake()),
        count: remote(() => this.rows.length),
        read: remote((filter) => this.read(filter), link.step),
        moveToLog: remote(
          (positions, ...write) => (this.delete(positions) ? appendAtEnd(...write) : 'refused'),
          link.step,
        ),
      };
      const take: SharedLog['appendWith'] = async ({ taken }, ...write) => {
        const [slot, after] = write;
        const isFree = slots.length === slot && slots.at(-1)?.id === after;
        if (!isFree || this.delete(taken?.positions ?? [])) return log.append(...write);
        this.gone++;
        return 'gone';
      };
      const calls: Partial<SharedLog> = {
        append: remote(log.append),
        read: remote(log.read),
        appendAtEnd: remote(appendAtEnd),
        appendWith: (options, ...write) => remote(take, options.taken && link.step)(options, ...write),
        follow: (wake) => {
          if (name === 'main.requests') this.wakes.add(wake);
          const unfollow = log.follow(wake);
          return () => (this.wakes.delete(wake), unfollow());
        },
      };
      return { ...log, ...calls, last: remote(() => slots.at(-1)), ...(hasInbox && { inbox }) };
    };
    const tablesOf = () => ({ database: 'shop', schema: 'quorumkit' });
    return { ...this.memory, leaseMs: 2000, open, ...(hasInbox && { tablesOf }) };
  }
}
