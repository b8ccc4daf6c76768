import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { freePort } from '@quorumkit/leader/testing';
import { until } from '@toystore/harness';

describe('the examples in the cache manual', () => {
  const apps: INestApplication[] = [];
  const ports = { PORT: '', INTERNAL_PORT: '', OWNER_PORT: '' };

  /** Runs an example program unmodified. */
  async function run(program: string): Promise<void> {
    await import(`../test/examples/${program}.js`);
  }

  beforeAll(async () => {
    const create = NestFactory.create.bind(NestFactory) as (...given: unknown[]) => Promise<INestApplication>;
    jest.spyOn(NestFactory, 'create').mockImplementation((async (module: unknown, options?: object) => {
      const app = await create(module, { ...options, logger: false });
      apps.push(app);
      return app;
    }) as never);
    for (const name of Object.keys(ports) as (keyof typeof ports)[])
      process.env[name] = ports[name] = String(await freePort());
  });

  afterAll(async () => {
    for (const app of apps.reverse()) await app.close();
  });

  const request = async (port: string, method = 'GET', body?: object) => {
    const json = { 'content-type': 'application/json' };
    const init = body === undefined ? { method } : { method, headers: json, body: JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${port}/toys/tux`, init);
    const text = await response.text();
    return { how: String(response.headers.get('cache-status')), price: text && JSON.parse(text).price };
  };

  it('the single-process example serves a toy from the cache until its price is changed', async () => {
    await run('own-data');
    const { PORT } = ports;

    expect(await request(PORT)).toEqual({ how: 'cache; fwd=uri-miss; stored', price: 10 });
    expect((await request(PORT)).how).toMatch(/^cache; hit; ttl=\d+$/);
    await request(PORT, 'PUT', { price: 11 });
    expect(await request(PORT)).toEqual({ how: 'cache; fwd=uri-miss; stored', price: 11 });
    await apps.pop()?.close();
  });

  it('the two-service example acknowledges a write only when no process serves the old price any more', async () => {
    const { OWNER_PORT } = ports;
    const PORT = (process.env['PORT'] = String(await freePort()));
    await run('owner');
    await run('reader');
    // The reader serves no hits while its lease has lapsed, which a stall of two seconds causes.
    const nextHit = () =>
      until('a hit', async () => {
        const reply = await request(PORT);
        return reply.how.includes('; hit;') ? reply : undefined;
      });
    await nextHit();

    await request(OWNER_PORT, 'PUT', { price: 11 });

    expect((await request(PORT)).price).toBe(11);
    expect((await nextHit()).price).toBe(11);
  });
});
