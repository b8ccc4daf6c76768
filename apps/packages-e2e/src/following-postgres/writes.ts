import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { Prng } from '@quorumkit/raft/testing';
import { type Blog, type Table, tables } from './blog.js';
import type { Comparison } from './comparison.js';

export interface Row {
  readonly id: number;
  /**
   * Has the form `table:id:version`. Each write takes a higher version, so a response shows which write it reflects.
   */
  readonly name: string;
}

const idsOf = (table: Table): readonly number[] => (table === 'sites' ? [1] : [1, 2, 3]);

/** Makes seeded random writes, through the ORM and through a database client outside the application. */
export class Writes {
  private version = 0;

  constructor(
    private readonly blog: Blog,
    private readonly comparison: Comparison,
    private readonly random: Prng,
  ) {}

  /** Runs each kind of write once, in a random order, and compares cached with uncached responses after each. */
  async runEachKind(): Promise<void> {
    const kinds = Object.entries(this.kinds);
    while (kinds.length > 0)
      for (const [kind, write] of kinds.splice(this.random.integer(0, kinds.length - 1), 1)) {
        const table = this.pick(tables);
        await write(table);
        await this.comparison.expectSame(`${kind} (${table})`);
        await this.refill();
      }
  }

  /** Inserts the rows that are missing, through the ORM or with COPY. */
  async refill(): Promise<void> {
    for (const table of tables) {
      const present = (await this.blog.outside.query<Row>(`select id from ${table}`)).rows.map(({ id }) => id);
      const rows = idsOf(table).flatMap((id) => (present.includes(id) ? [] : [this.newRow(table, id)]));
      if (rows.length === 0) continue;
      const isCopy = this.random.chance(0.5);
      if (isCopy) await this.copy(table, rows);
      else for (const row of rows) await this.throughOrm(table, row);
      await this.comparison.expectSame(`${isCopy ? 'COPY' : 'an insert through the ORM'} (${table})`);
    }
  }

  newRow(table: Table, id: number = this.pick(idsOf(table))): Row {
    this.version += 1;
    const row = { id, name: `${table}:${id}:${this.version}` };
    const references = { author_id: this.random.integer(1, 3), category_id: this.random.integer(1, 3) };
    return table === 'articles' ? { ...row, ...references } : row;
  }

  async throughOrm(table: Table, row: Row = this.newRow(table)): Promise<void> {
    await this.blog.post(this.anyInstance(), '/controls/save', { table, row });
  }

  async fromOutside(table: Table, { id, name }: Row = this.newRow(table)): Promise<void> {
    await this.blog.outside.query(`update ${table} set name = $2 where id = $1`, [id, name]);
  }

  /** Writes every row of the table in one statement. */
  async toAllRows(table: Table): Promise<void> {
    this.version += 1;
    await this.blog.outside.query(`update ${table} set name = '${table}:' || id || ':${this.version}'`);
  }

  private readonly kinds: Readonly<Record<string, (table: Table) => Promise<unknown>>> = {
    'an update through the ORM': (table) => this.throughOrm(table),
    'a cascading delete through the ORM': (table) =>
      this.blog.post(this.anyInstance(), '/controls/remove', { table, id: this.pick(idsOf(table)) }),
    'an ambient transaction that commits': () => this.inAmbientTransaction('commit'),
    'an ambient transaction that rolls back': () => this.inAmbientTransaction('rollback'),
    'an update from outside': (table) => this.fromOutside(table),
    'a cascading delete from outside': (table) =>
      this.blog.outside.query(`delete from ${table} where id = ${this.pick(idsOf(table))}`),
    TRUNCATE: (table) => this.blog.outside.query(`truncate ${table} cascade`),
    'a commit out of order': (table) => this.finishAfterLaterCommit(table, 'commit'),
    'a rollback from outside': (table) => this.finishAfterLaterCommit(table, 'rollback'),
  };

  private async inAmbientTransaction(outcome: 'commit' | 'rollback'): Promise<void> {
    const { rows: before } = await this.blog.outside.query<Row>('select * from categories order by id');
    const row = this.newRow('categories');

    const views = await this.blog.post(
      this.anyInstance(),
      '/categories',
      { row, outcome },
      outcome === 'commit' ? 201 : 409,
    );

    expect(views).toEqual({ inside: before.map((old) => (old.id === row.id ? row : old)), outside: before });
  }

  /**
   * Keeps a transaction open until the caches have seen a later transaction commit, and then commits it or rolls it
   * back.
   */
  private async finishAfterLaterCommit(table: Table, outcome: 'commit' | 'rollback'): Promise<void> {
    const { id, name } = this.newRow(table);
    const earlier = await this.blog.outside.connect();
    try {
      await earlier.query(`begin; update ${table} set name = '${name}' where id = ${id}`);
      await this.fromOutside(this.pick(tables.filter((other) => other !== table)));
      await this.comparison.expectSame(`a commit that overtook an open transaction (${table})`);
    } finally {
      await earlier.query(outcome).finally(() => earlier.release());
    }
  }

  private async copy(table: Table, rows: readonly Row[]): Promise<void> {
    const file = join(this.blog.database.folder, 'rows.csv');
    await writeFile(file, rows.map((row) => `${Object.values(row).join()}\n`).join(''));
    await this.blog.outside.query(`copy ${table} from '${file}' (format csv)`);
  }

  private anyInstance(): string {
    return this.pick([...this.blog.cached, this.blog.uncached]);
  }

  private pick<T>(choices: readonly T[]): T {
    return choices[this.random.integer(0, choices.length - 1)] as T;
  }
}
