import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { BadRequestException, HttpException } from '@nestjs/common';
import type { CallHeaders } from '../../wire/signing/call-authenticator.js';
import { parsedBody, readBody } from '../hosting/raw-body.js';
import { parseJson } from '../../primitives/parse-json.js';

/** A request to one of this package's routes, in the shape that Express, Fastify and `callIn` all provide. */
export interface MemberCall {
  readonly method: string;
  readonly url: string;
  readonly originalUrl?: string;
  readonly headers: CallHeaders;
  /** For a Raft message from another member, the name of the group to which it is addressed. */
  readonly params?: { readonly group?: string };
  readonly query?: { readonly group?: unknown; readonly name?: unknown };
  /** The parsed body, or undefined if no parser has read it. */
  readonly body?: unknown;
  readonly socket?: Socket;
  /** The Node request that Fastify's request wraps. */
  readonly raw?: IncomingMessage;
}

/** The response methods that this package needs, which Express, Fastify and `NodeReply` all provide. */
export interface MemberReply {
  status(code: number): this;
  header(name: string, value: string): unknown;
  send(body?: string | Buffer): unknown;
}

/**
 * Converts a Node request into a `MemberCall`.
 *
 * @param group - The group to which a peer message is addressed, or undefined for every other route.
 * @param body - The body, if it has been read.
 */
export function callIn(
  request: IncomingMessage & { readonly originalUrl?: string },
  group: string | undefined,
  body?: Buffer,
): MemberCall {
  const { method = '', url = '', originalUrl, headers, socket } = request;
  const [, query] = url.split('?', 2);
  return {
    method,
    url,
    ...(originalUrl !== undefined && { originalUrl }),
    headers,
    socket,
    params: group === undefined ? {} : { group },
    query: Object.fromEntries(new URLSearchParams(query)),
    body: group === undefined && body !== undefined ? jsonIn(body) : body,
  };
}

/**
 * Parses the body as JSON, or returns the bytes if they are not valid JSON. Invalid JSON is reported only after the
 * caller has been authenticated.
 */
function jsonIn(body: Buffer): unknown {
  const json = parseJson(body.toString('utf8'));
  return json === undefined ? body : json;
}

/**
 * Reads the request's body.
 *
 * @throws `HttpException` with status 413 if the body is too large.
 */
export async function bytesIn(request: IncomingMessage): Promise<Buffer> {
  const bytes = await readBody(request as Parameters<typeof readBody>[0]);
  if (bytes === undefined) throw new HttpException('The body is too large.', 413);
  return bytes;
}

/** Returns the parsed content of the body, regardless of which body parser the application uses, if any. */
export async function contentOf(call: MemberCall): Promise<unknown> {
  const body = parsedBody(call);
  if (body !== undefined && !Buffer.isBuffer(body)) return body;
  const bytes = await readBody(call);
  if (bytes === undefined || bytes.length === 0) return undefined;
  const content = jsonIn(bytes);
  if (content === bytes) throw new BadRequestException('The body is not valid JSON.');
  return content;
}

/**
 * Returns the name of the leader group from the request's body or query. Undefined means that the request names none,
 * and so addresses the application's first group.
 */
export function groupNamedIn(query: { readonly group?: unknown } | undefined, body: unknown): string | undefined {
  const name = (body as { readonly group?: unknown } | undefined)?.group ?? query?.group;
  return typeof name === 'string' ? name : undefined;
}
