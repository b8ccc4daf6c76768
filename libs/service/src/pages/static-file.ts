import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { matchesEtag } from './if-none-match.js';

/** A small file that is served from memory, and does not change while the process runs. */
export interface StaticFile {
  readonly contentType: string;
  readonly body: Buffer;
  /** Strong entity tag over the bytes, quoted. */
  readonly etag: string;
}

/** Files by the name under which they are requested. Nothing outside the map is ever served. */
export type StaticFiles = ReadonlyMap<string, StaticFile>;

const contentTypes: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  css: 'text/css; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  svg: 'image/svg+xml',
};

export async function readStaticFile(location: URL): Promise<StaticFile> {
  const extension = location.pathname.split('.').at(-1) ?? '';
  return staticFile(await readFile(location), contentTypes[extension] ?? 'application/octet-stream');
}

export function staticFile(body: Buffer, contentType: string): StaticFile {
  const digest = createHash('sha256').update(body).digest('base64url').slice(0, 22);
  return { contentType, body, etag: `"${digest}"` };
}

/** Responds with 200 and the file, or with 304 if the client's cached copy is current. */
export function sendStaticFile(file: StaticFile, request: FastifyRequest, reply: FastifyReply): void {
  void reply.header('etag', file.etag).header('cache-control', 'no-cache').header('x-content-type-options', 'nosniff');
  if (matchesEtag(request.headers['if-none-match'], file.etag)) void reply.code(304).send();
  else void reply.type(file.contentType).send(file.body);
}
