import { afterEach, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { explainPath, publicRoutes } from '@toystore/contracts';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';

const running: NestFastifyApplication[] = [];
afterEach(async () => {
  for (const application of running.splice(0)) await application.close();
});

async function start(options: Parameters<typeof publicApp>[0] = {}): Promise<NestFastifyApplication> {
  const application = await publicApp(options);
  running.push(application);
  return application;
}

describe('the frontend’s /lab routes (cluster dashboard)', () => {
  it('serve the page and its scripts with a content security policy, and no files outside its folder', async () => {
    const application = await start();
    const page = await application.inject('/lab');

    expect(page.statusCode).toBe(200);
    expect(page.body).toContain('Toy Store lab');
    expect(page.headers['content-security-policy']).toContain("default-src 'none'; script-src 'self'");
    expect((await application.inject('/lab/files/main.js')).statusCode).toBe(200);
    expect((await application.inject('/lab/files/..%2f..%2fpackage.json')).statusCode).toBe(404);
  });

  it('return the cluster status with Cache-Control: no-store', async () => {
    const member = { id: 'order-1', url: 'http://127.0.0.1:8091', priority: 1, kind: 'voter' as const };
    const application = await start({ members: [{ member, reply: { kind: 'silent', why: 'timeout' } }] });

    const response = await application.inject(publicRoutes.cluster);

    expect(response.headers['cache-control']).toBe('no-store');
    expect(response.json()).toMatchObject({
      data: {
        frontend: 'frontend-test',
        leader: null,
        replicas: [{ id: 'order-1', answer: 'silent' }],
        cache: { isLeaseInForce: false, entries: [] },
      },
    });
  });

  it('explain whether the requests for a toy were served from the cache', async () => {
    const application = await start({
      catalog: new MemoryCatalog().set('toy car', { priceCents: 100, quantity: 3 }),
    });
    await application.inject('/products/toy%20car');

    expect((await application.inject(explainPath('toy car'))).json()).toMatchObject({
      data: {
        name: 'toy car',
        wouldServe: 'pass',
        pastRequests: [{ outcome: 'bypass', because: 'The cache had no valid lease.', count: 1 }],
      },
    });
  });

  it('reveal no replica address in the cluster status or the cache explanation', async () => {
    const member = { id: 'order-1', url: 'http://10.1.2.3:8091', priority: 1, kind: 'voter' as const };
    const reply = { kind: 'gone' as const, why: 'connect ECONNREFUSED 10.1.2.3:8091' };
    const application = await start({ members: [{ member, reply }] });
    await application.inject('/products/tux');

    for (const url of [publicRoutes.cluster, explainPath('tux')])
      expect((await application.inject(url)).body).not.toMatch(/10\.1\.2\.3|127\.0\.0\.1|http|:\d{4}/);
  });

  it('respond with 404 when a cache explanation is requested for an invalid toy name', async () => {
    const response = await (await start()).inject('/lab/explain/%20');

    expect(response.statusCode).toBe(404);
    expect(response.json()).toMatchObject({ type: expect.stringContaining('unknown-product') });
  });

  it.each(['POST', 'PUT', 'DELETE'] as const)('respond with 405 to the state-changing method %s', async (method) => {
    const application = await start();

    for (const url of ['/lab', '/lab/cluster', '/lab/explain/tux'])
      expect((await application.inject({ method, url })).statusCode).toBe(405);
  });
});
