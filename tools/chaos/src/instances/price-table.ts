import pg from 'pg';

export const toyCount = 20;

export interface Price {
  readonly price: number;
}

/** The table of prices. Prices only rise, so a lower price is an older one. */
export class PriceTable {
  private readonly pool: pg.Pool;

  constructor(url: string) {
    this.pool = new pg.Pool({ connectionString: url, max: 4, idleTimeoutMillis: 0 });
  }

  static async create(url: string): Promise<void> {
    const { pool } = new PriceTable(url);
    await pool.query('create table toys (id int primary key, price int not null)');
    await pool.query('insert into toys select generate_series(0, $1::int), 0', [toyCount - 1]);
    await pool.end();
  }

  async read(id: string): Promise<Price> {
    return (await this.pool.query('select price from toys where id = $1', [id])).rows[0] as Price;
  }

  async raise(id: string): Promise<Price> {
    const { rows } = await this.pool.query('update toys set price = price + 1 where id = $1 returning price', [id]);
    return rows[0] as Price;
  }
}
