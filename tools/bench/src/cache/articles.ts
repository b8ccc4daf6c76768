import pg from 'pg';
import type { PrivateDatabase } from '../harness/private-database.js';
import type { QueryBuilder, Repository, Typeorm } from './typeorm.js';

const articleCount = 1_000;
const pageSize = 20;

export const apiKey = 'benchmark';

/** The first article of the list. Its `revision` shows which write a response reflects. */
export const newestArticleId: number = articleCount;

export const articlesSql: string = `
  create table authors (id int primary key, name text not null, bio text not null);
  create table categories (id int primary key, name text not null);
  create table articles (
    id int primary key, title text not null, summary text not null, revision int not null default 0,
    created_at timestamptz not null default now(),
    author_id int not null references authors, category_id int not null references categories);
  insert into authors select n, 'Author ' || n, repeat('A short biography. ', 3) from generate_series(1, 50) n;
  insert into categories select n, 'Category ' || n from generate_series(1, 10) n;
  insert into articles (id, title, summary, author_id, category_id)
    select n, 'Article ' || n, repeat('A sentence of the summary. ', 5), 1 + n % 50, 1 + n % 10
    from generate_series(1, ${articleCount}) n;
  create table accounts (api_key text primary key, role text not null);
  create table permissions (role text, resource text, primary key (role, resource));
  insert into accounts values ('${apiKey}', 'editor');
  insert into permissions values ('editor', 'articles');
  analyze`;

/** Returns a function that updates an article. Concurrent calls run one after another. */
export async function startWriter(database: PrivateDatabase): Promise<() => Promise<unknown>> {
  const writer = await database.connect();
  // Commit asynchronously, so that the write rate does not depend on the speed of the disk.
  await writer.query('set synchronous_commit = off');
  let last: Promise<unknown> = Promise.resolve();
  return () => (last = last.then(() => writer.query('update articles set revision = revision + 1 where id = 1')));
}

export class Articles {
  private constructor(
    private readonly repository: Repository,
    private readonly accounts: Repository,
    private readonly permissions: Repository,
  ) {}

  static async connect({ DataSource, EntitySchema }: Typeorm, url: string): Promise<Articles> {
    const id = { type: 'int', primary: true };
    const text = { type: 'text' };
    const manyToOne = (target: string): object => ({
      type: 'many-to-one',
      target,
      joinColumn: { name: `${target}_id` },
    });
    const key = { ...text, primary: true };
    const entities = [
      { name: 'account', tableName: 'accounts', columns: { apiKey: { ...key, name: 'api_key' }, role: text } },
      { name: 'permission', tableName: 'permissions', columns: { role: key, resource: key } },
      { name: 'author', tableName: 'authors', columns: { id, name: text, bio: text } },
      { name: 'category', tableName: 'categories', columns: { id, name: text } },
      {
        name: 'article',
        tableName: 'articles',
        columns: {
          id,
          title: text,
          summary: text,
          revision: { type: 'int' },
          createdAt: { type: 'timestamptz', name: 'created_at' },
        },
        relations: { author: manyToOne('author'), category: manyToOne('category') },
      },
    ].map((options) => new EntitySchema(options));
    // Pass the driver explicitly: TypeORM is installed in a separate folder, from which it cannot resolve `pg`.
    const source = new DataSource({ type: 'postgres', driver: pg, url, entities });
    await source.initialize();
    return new Articles(
      source.getRepository('article'),
      source.getRepository('account'),
      source.getRepository('permission'),
    );
  }

  list(): Promise<object[]> {
    return this.withRelations().orderBy('article.id', 'DESC').limit(pageSize).getMany();
  }

  find(id: number): Promise<object | null> {
    return this.withRelations().where({ id }).getOne();
  }

  async roleOf(key: string): Promise<string | undefined> {
    return ((await this.accounts.findOneBy({ apiKey: key })) as { readonly role: string } | null)?.role;
  }

  async isOpenTo(role: string): Promise<boolean> {
    return (await this.permissions.findOneBy({ role, resource: 'articles' })) !== null;
  }

  async revise(revision: number): Promise<void> {
    await this.repository.update(newestArticleId, { revision });
  }

  private withRelations(): QueryBuilder {
    return this.repository
      .createQueryBuilder('article')
      .leftJoinAndSelect('article.author', 'author')
      .leftJoinAndSelect('article.category', 'category');
  }
}
