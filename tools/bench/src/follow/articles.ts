import pg from 'pg';
import type { Repository, Typeorm } from './typeorm.js';

const articleCount = 1_000;
const pageSize = 20;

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
  analyze`;

export class Articles {
  private constructor(private readonly repository: Repository) {}

  static async connect({ DataSource, EntitySchema }: Typeorm, url: string): Promise<Articles> {
    const id = { type: 'int', primary: true };
    const text = { type: 'text' };
    const manyToOne = (target: string): object => ({
      type: 'many-to-one',
      target,
      joinColumn: { name: `${target}_id` },
    });
    const entities = [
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
    return new Articles(source.getRepository('article'));
  }

  list(): Promise<object[]> {
    return this.repository
      .createQueryBuilder('article')
      .leftJoinAndSelect('article.author', 'author')
      .leftJoinAndSelect('article.category', 'category')
      .orderBy('article.id', 'DESC')
      .limit(pageSize)
      .getMany();
  }

  async revise(revision: number): Promise<void> {
    await this.repository.update(newestArticleId, { revision });
  }
}
