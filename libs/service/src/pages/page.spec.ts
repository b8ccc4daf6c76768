import { describe, expect, it } from '@jest/globals';
import fastify from 'fastify';
import { Page, type PageOptions, readPage } from './page.js';
import { staticFile } from './static-file.js';

async function policyOf(options?: PageOptions): Promise<string> {
  const page = new Page(new Map([['index.html', staticFile(Buffer.from('<!doctype html>'), 'text/html')]]), options);
  const server = fastify();
  server.get('/', (request, reply) => page.open(request, reply));
  const { headers } = await server.inject('/');
  await server.close();
  return String(headers['content-security-policy']);
}

describe('a static HTML page served by Page', () => {
  it('has a content security policy that allows connections only to its own origin and explicitly listed ones', async () => {
    expect(await policyOf()).toContain("connect-src 'self';");
    expect(await policyOf({ connectTo: 'http://127.0.0.1:*' })).toContain("connect-src 'self' http://127.0.0.1:*;");
    expect(await policyOf()).toMatch(/^default-src 'none'; script-src 'self';/);
  });

  it('has its content security policy also when it is requested by file name', async () => {
    const page = new Page(new Map([['index.html', staticFile(Buffer.from('<!doctype html>'), 'text/html')]]));
    const server = fastify();
    server.get('/files/:file', (request, reply) =>
      page.sendFile((request.params as { file: string }).file, request, reply),
    );
    const { headers } = await server.inject('/files/index.html');
    await server.close();

    expect(headers['content-security-policy']).toContain("frame-ancestors 'none'");
  });

  it('fails to load with an error that names the missing scripts and the build command when they are not built', async () => {
    await expect(readPage([new URL('not-built/', import.meta.url)])).rejects.toThrow(
      /not-built\/ cannot be read.*npm run build/,
    );
  });
});
