import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Prng } from '@quorumkit/raft/testing';
import { untilTrue } from '../counting.js';
import { Blog, request, type Stack, tables } from './blog.js';
import { Comparison, paths } from './comparison.js';
import { headerProbes } from './header-probes.js';
import { sharePromise } from './shared-promise.js';
import { Traffic } from './traffic.js';
import { Writes } from './writes.js';

const seed = Number(process.env['BLOG_SEED'] ?? Date.now() % 2_147_483_647);

export interface BlogUnderTest {
  readonly blog: Blog;
  readonly comparison: Comparison;
  readonly writes: Writes;
  readonly traffic: Traffic;
  readonly random: Prng;
}

/** Starts the test blog application for the enclosing `describe`. Its tests call the returned function to get it. */
export function useBlog(application: () => string, stack: Stack, follow?: object): () => BlogUnderTest {
  let subject: BlogUnderTest;
  beforeAll(async () => {
    const blog = await Blog.open(application(), stack);
    const [comparison, random] = [new Comparison(blog), new Prng(seed)];
    const writes = new Writes(blog, comparison, random.fork());
    subject = { blog, comparison, writes, traffic: new Traffic(blog, writes, random.fork()), random };
    await blog.start(follow);
  });
  afterAll(() => subject.blog.close());
  return () => subject;
}

/** Defines the tests that compare cached responses with uncached ones, for one ORM. */
export function describeBlog(subject: () => BlogUnderTest): void {
  /** Each test starts with all rows present and all responses cached, and a failure names the seed. */
  const test = (title: string, body: (subject: BlogUnderTest) => Promise<void>): void =>
    it(title, async () => {
      try {
        await subject().writes.refill();
        await subject().comparison.untilAllHit('the previous test');
        await body(subject());
      } catch (error) {
        const replay = `BLOG_SEED=${seed} npx jest packages.e2e-spec matrix.e2e-spec -t follows`;
        throw new Error(`Replay: ${replay}\n${String(error)}`, { cause: error });
      }
    });

  test('the cache lists as an entry’s dependencies exactly the tables that the route and its guard read', async ({
    blog,
    writes,
  }) => {
    const [url = ''] = blog.cached;
    await writes.toAllRows('articles');
    await writes.toAllRows('categories');
    const explained: Record<string, unknown> = {};

    // Request one path at a time, because the cache may attribute a query to every concurrent request, which would add
    // tables to their entries.
    for (const [path, key] of [
      ['/articles', 'articles/index'],
      ['/articles/1', 'articles/1'],
      ['/categories', 'categories/all'],
    ] as const) {
      await untilTrue(async () => (await request(url + path)).isHit);
      explained[path] = (await blog.post<{ tables: string[] }>(url, '/controls/explain', { key })).tables;
    }

    expect(explained).toEqual({
      '/articles': ['public.articles', 'public.authors', 'public.categories', 'public.sites'],
      '/articles/1': ['public.articles'],
      '/categories': ['public.categories'],
    });
  });

  test('cached routes still serve hits after a write to a table that they did not read', async ({ blog, writes }) => {
    const [url = ''] = blog.cached;
    const hitsAfter = async (write: Promise<unknown>): Promise<string> => {
      await write;
      const hits: string[] = [];
      for (const path of ['/articles', '/articles/1', '/categories'])
        if ((await request(url + path)).isHit) hits.push(path);
      return hits.join();
    };

    // Retried, because an instance may clear its cache when the machine stalls.
    await untilTrue(async () => {
      const afterVisit = await hitsAfter(blog.outside.query('insert into visits default values'));
      const afterAuthor = await hitsAfter(writes.throughOrm('authors'));
      expect([afterVisit, afterAuthor]).toEqual(['/articles,/articles/1,/categories', '/articles/1,/categories']);
      return true;
    });
  });

  test('cached responses equal those of an uncached instance after random writes', async ({ comparison, writes }) => {
    const hitsBefore = comparison.hits;

    await writes.runEachKind();

    expect(comparison.hits).toBeGreaterThan(hitsBefore);
  });

  test('cached responses equal uncached ones when the response depends on request headers', async ({
    comparison,
    writes,
    random,
  }) => {
    await comparison.using(headerProbes(random), async () => {
      await comparison.untilAllHit('requests with different headers');

      await writes.runEachKind();

      await comparison.untilAllHit('random writes');
    });
  });

  for (const [title, sharers] of Object.entries({
    'two URLs of a route': { starter: '/digests/1', joiner: '/digests/2' },
    'an uncached and a cached route': { starter: '/digests/uncached', joiner: '/digests/latest' },
  })) {
    test(`the cache invalidates a response on a write to any table that a shared promise read, after ${title} awaited that promise`, async ({
      blog,
      comparison,
      writes,
    }) => {
      await comparison.using([{ path: sharers.joiner }], async () => {
        // Two requests await one promise. It reads `categories` before the second request arrives, and `authors` after.
        for (const table of ['categories', 'authors'] as const) {
          await writes.toAllRows('articles');
          await sharePromise(blog, sharers);
          await writes.toAllRows(table);
          await comparison.expectSame(`a shared promise, and then an update of all ${table}`);
        }
        await comparison.untilAllHit('a shared promise');
      });
    });

    test(`the cache serves no stale response after ${title} awaited the same database read, which began before a write`, async ({
      blog,
      comparison,
      writes,
    }) => {
      await comparison.using([{ path: sharers.joiner }], async () => {
        await writes.toAllRows('articles');

        await sharePromise(blog, sharers, async () => {
          await writes.toAllRows('categories');
          // This request makes each cache poll the database, and see the write before a second caller joins the
          // promise.
          await Promise.all(blog.cached.map((url) => request(`${url}/categories`)));
        });

        await comparison.untilAllHit('an update of all categories while a shared promise was in flight');
      });
    });
  }

  test('cached responses equal uncached ones after concurrent loads shared a batched query and exhausted the connection pool', async ({
    blog,
    comparison,
    writes,
  }) => {
    for (const table of tables) {
      await writes.toAllRows('articles');
      await writes.toAllRows('categories');
      for (const url of blog.cached) await blog.post(url, '/controls/gather', { count: paths.length });
      await comparison.untilAllHit('loads that were released together');

      await writes.toAllRows(table);

      await comparison.expectSame(`an update of all ${table}`);
    }
  });

  test('concurrent reads through the cache reflect every acknowledged write', async ({ traffic }) => {
    await traffic.run(10);

    expect(traffic.hits).toBeGreaterThan(0);
  });

  test('the cache serves no stale response while an instance is killed and restarted', async ({
    blog,
    comparison,
    traffic,
  }) => {
    const [, victim = ''] = blog.cached;

    await traffic.runDuring(async () => {
      const { checked } = traffic;
      await untilTrue(async () => traffic.checked > checked);
      await blog.kill(victim);
      await blog.startInstance(victim);
    });

    await comparison.untilAllHit('the restart of an instance');
  });

  test('the cache serves no hit while the database is down, and caches again once the database is back', async (subject) => {
    const { blog, comparison, writes, traffic } = subject;
    const urls = [...blog.cached, blog.uncached].flatMap((url) => paths.map((path) => url + path));

    await blog.database.crash();
    // PostgreSQL's backend processes outlive a crash for a moment. Wait until every request fails or hangs in
    // PgBouncer.
    await untilTrue(async () => {
      const replies = await Promise.allSettled(urls.map((url) => request(url, { signal: AbortSignal.timeout(500) })));
      return replies.every((reply) => reply.status === 'rejected' || reply.value.status >= 500);
    });
    await traffic.runDuring(async () => {
      // Retry, because PostgreSQL does not start while a backend process from before the crash is still running.
      await untilTrue(() => blog.database.restart().then(() => true));
      for (const url of urls) await untilTrue(async () => (await request(url)).status === 200);
    });

    for (const table of tables) {
      await comparison.untilAllHit('the restart of the database');
      await writes.throughOrm(table);
    }
    await comparison.expectSame('a write to the restarted database');
  });

  afterAll(() => {
    const { comparison, traffic } = subject();
    const counts = `${comparison.compared} compared (${comparison.hits} hits), ${traffic.checked} concurrent (${traffic.hits} hits)`;
    process.stdout.write(`Responses with seed ${seed}: ${counts}\n`);
  });
}
