import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { publicApp } from '../testing/public-app.js';

let application: NestFastifyApplication;

beforeAll(async () => {
  application = await publicApp();
});

afterAll(() => application.close());

describe('the storefront page', () => {
  it('is served with a content security policy that allows no other origin', async () => {
    const response = await application.inject('/');

    expect(response.statusCode).toBe(200);
    expect(response.headers['content-type']).toBe('text/html; charset=utf-8');
    expect(response.headers['content-security-policy']).toContain("default-src 'none'; script-src 'self'");
    expect(response.body).toContain('Toy Store');
  });

  it('responds with 304 when its script is requested with a matching If-None-Match', async () => {
    const { headers } = await application.inject('/storefront/main.js');
    const response = await application.inject({
      url: '/storefront/main.js',
      headers: { 'if-none-match': String(headers.etag) },
    });

    expect(response.statusCode).toBe(304);
    expect(response.body).toBe('');
  });

  it.each(['/storefront/other.js', '/storefront/..%2f..%2fpackage.json', '/storefront/__proto__'])(
    'responds with 404 for a file that is not one of its assets: %s',
    async (url) => {
      expect((await application.inject(url)).statusCode).toBe(404);
    },
  );
});

describe('the API documentation at /docs', () => {
  it('describes every public route with its error responses', async () => {
    const document = (await application.inject('/docs/openapi.json')).json<{
      paths: Record<string, Record<string, { responses: object }>>;
      components: { schemas: Record<string, { properties: object }> };
    }>();

    expect(Object.keys(document.paths).sort()).toEqual([
      '/health/live',
      '/health/ready',
      '/lab/cluster',
      '/lab/explain/{name}',
      '/metrics',
      '/orders',
      '/orders/{number}',
      '/products',
      '/products/{name}',
      '/store',
    ]);
    expect(Object.keys(document.paths['/orders']?.['post']?.responses ?? {})).toEqual(
      expect.arrayContaining(['200', '400', '404', '422', '429', '503', '504']),
    );
    expect(document.components.schemas['PlaceOrderBody']).toMatchObject({
      required: ['name', 'quantity'],
      properties: { quantity: { minimum: 1, maximum: 100_000 } },
    });
    expect(Object.keys(document.paths['/products/{name}']?.['get']?.responses ?? {})).toEqual(
      expect.arrayContaining(['200', '304', '404', '503']),
    );
  });

  it('serves Swagger UI from its own copy of the assets, and no other file of that package', async () => {
    expect((await application.inject('/docs')).headers['content-type']).toBe('text/html; charset=utf-8');
    expect((await application.inject('/docs/swagger-ui-bundle.js')).statusCode).toBe(200);
    expect((await application.inject('/docs/package.json')).statusCode).toBe(404);
  });
});

describe('the frontend’s public port', () => {
  it.each([
    ['DELETE', '/cache/products/fox'],
    ['POST', '/debits'],
    ['POST', '/subscribers'],
    ['GET', '/leader/status'],
    ['POST', '/leader/nominations'],
    ['POST', '/raft/orders/messages'],
    ['GET', '/audit'],
    ['GET', '/cache/explain/products/fox'],
  ] as const)('does not expose internal routes: %s %s gets 404', async (method, url) => {
    expect((await application.inject({ method, url })).statusCode).toBe(404);
  });
});
