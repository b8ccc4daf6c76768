import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';
import { type RunningProgram, startPooler, startPostgres, type TestServer } from '@toystore/harness';
import { startProgram } from '../run.js';

export interface Stack {
  /** The blog's database library, such as `typeorm` or `prisma`. It names a file in `fixtures/blog/stores`. */
  readonly store: string;
  readonly platform: 'Express' | 'Fastify';
  readonly role: 'a superuser' | 'an ordinary role';
  readonly pooler?: 'pgbouncer';
  /**
   * The explicit `ttlMs` of the article routes, for tests that make entries stale on purpose. Without it, the cache may
   * detect such an entry and stop caching the route, depending on how long the test takes.
   */
  readonly ttlMs?: number;
}

export interface Reply {
  readonly status: number;
  readonly body: string;
  readonly isHit: boolean;
}

/** The blog's tables, ordered so that filling them in sequence satisfies their foreign keys. */
export const tables = ['sites', 'authors', 'categories', 'articles'] as const;
export type Table = (typeof tables)[number];

const schema = `
  create table sites (id int primary key, name text not null);
  create table authors (id int primary key, name text not null);
  create table categories (id int primary key, name text not null);
  create table articles (
    id int primary key,
    name text not null,
    author_id int not null references authors on delete cascade,
    category_id int not null references categories on delete cascade
  );
  create table visits (at timestamptz default now());`;

/** The application of `fixtures/blog` on its own PostgreSQL server: three instances with a cache, and one without. */
export class Blog {
  readonly cached: string[] = [];
  uncached = '';
  private readonly running = new Map<string, RunningProgram>();
  /** A database client outside the application. */
  readonly outside: pg.Pool;

  private constructor(
    private readonly application: string,
    private readonly stack: Stack,
    readonly database: TestServer,
    /** Where the application connects: the database, or a pooler in front of it. */
    private readonly connectionTarget: TestServer,
  ) {
    // The pool replaces the connections that a restart of the database ends.
    this.outside = new pg.Pool({ connectionString: database.url }).on('error', () => undefined);
  }

  static async open(application: string, stack: Stack): Promise<Blog> {
    const database = await startPostgres();
    const role = stack.role === 'a superuser' ? 'superuser' : 'nosuperuser';
    const direct = { ...database, url: database.url.replace('//test@', '//blog@') };
    const pooling = ['pool_mode=transaction', 'default_pool_size=6', 'server_login_retry=0'];
    const connectionTarget = stack.pooler === undefined ? direct : await startPooler(stack.pooler, direct, pooling);
    const blog = new Blog(application, stack, database, connectionTarget);
    await blog.outside.query(`
      create role blog login ${role};
      grant create on database postgres to blog;
      grant create on schema public to blog;
      set role blog; ${schema} reset role;`);
    return blog;
  }

  /** Starts all instances of the blog together, so that their caches install the database triggers concurrently. */
  async start(follow: object = {}): Promise<void> {
    for (let count = 0; count < 3; count += 1) this.cached.push(`http://127.0.0.1:${await freePort()}`);
    this.uncached = `http://127.0.0.1:${await freePort()}`;
    await Promise.all([...this.cached, this.uncached].map((url) => this.startInstance(url, follow)));
  }

  async startInstance(url: string, follow: object = {}): Promise<void> {
    const instance = startProgram(this.application, process.execPath, ['dist/main.js'], {
      PORT: new URL(url).port,
      DATABASE_URL: this.connectionTarget.url,
      STORE: this.stack.store,
      PLATFORM: this.stack.platform,
      ROUTE: JSON.stringify({ ttlMs: this.stack.ttlMs }),
      ...(url !== this.uncached && { FOLLOW: JSON.stringify({ tables: 'all', install: true, ...follow }) }),
    });
    this.running.set(url, instance);
    await instance.printed('listening');
  }

  async kill(url: string): Promise<void> {
    const instance = this.running.get(url);
    this.running.delete(url);
    await instance?.end('SIGKILL');
  }

  /** Returns the last part of the instance's log output. */
  async logOf(url: string): Promise<string> {
    return (await this.running.get(url)?.printed(''))?.slice(-3_000) ?? '';
  }

  /** Rejects unless the response has the given status. */
  async post<T>(url: string, path: string, body: object, status = 201): Promise<T> {
    const reply = await request(url + path, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    if (reply.status !== status)
      throw new Error(`POST ${path} responded with ${reply.status}: ${reply.body}\n${await this.logOf(url)}`);
    return JSON.parse(reply.body || 'null') as T;
  }

  async close(): Promise<void> {
    await Promise.all([...this.running.keys()].map((url) => this.kill(url)));
    await this.outside.end();
    await this.connectionTarget.dispose();
    await this.database.dispose();
  }
}

export async function request(url: string, init: RequestInit = {}): Promise<Reply> {
  const response = await fetch(url, { signal: AbortSignal.timeout(60_000), ...init });
  const isHit = String(response.headers.get('cache-status')).includes('; hit');
  return { status: response.status, body: await response.text(), isHit };
}
