import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { labCommandsPath } from '@toystore/contracts';
import { LabError, messageOf } from '../lab-error.js';
import { parseLabCommand, type LabCommand } from './lab-command.js';

/** The limit is high because `verify` sends all acknowledged orders in one request body. */
const bodyBytesMax = 64 * 1024 * 1024;

/** Executes a command, and resolves to the body of the JSON response. */
export type CommandHandler = (command: LabCommand) => Promise<unknown>;

/**
 * The lab's control endpoint. It listens on an ephemeral loopback port and requires the token. Requests from web pages
 * are accepted only from `pageOrigins`, because a token that was part of a URL can leak from the browser.
 */
export class ControlServer {
  readonly token = randomBytes(24).toString('base64url');
  private readonly server: Server;
  private readonly pageOrigins: ReadonlySet<string>;
  private readonly inProgress = new Set<Promise<unknown>>();

  constructor(handler: CommandHandler, { pageOrigins = [] }: { readonly pageOrigins?: readonly string[] } = {}) {
    this.pageOrigins = new Set(pageOrigins);
    this.server = createServer((request, response) => {
      const responded = Promise.all([this.respond(request, response, handler), closeOf(response)]);
      this.inProgress.add(responded);
      void responded.finally(() => this.inProgress.delete(responded));
    });
  }

  async listen(): Promise<string> {
    this.server.listen(0, '127.0.0.1');
    await once(this.server, 'listening');
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Stops accepting commands, and resolves when those in progress have received their responses. */
  async close(): Promise<void> {
    const closed = once(this.server, 'close');
    this.server.close();
    await Promise.all(this.inProgress);
    // Browsers open connections speculatively and keep them open, even if they never send a command.
    this.server.closeAllConnections();
    await closed;
  }

  private async respond(request: IncomingMessage, response: ServerResponse, handler: CommandHandler): Promise<void> {
    const { origin } = request.headers;
    const isPage = origin !== undefined && this.pageOrigins.has(origin);
    const reply = (status: number, body: unknown): void => {
      const headers = { 'content-type': 'application/json', connection: 'close', ...(isPage && allowPage(origin)) };
      if (status === 401) response.setHeader('www-authenticate', 'Bearer realm="lab"');
      response.writeHead(status, headers).end(body === undefined ? undefined : JSON.stringify(body));
    };
    try {
      if (origin !== undefined && !isPage)
        return reply(403, failure('invalid-command', `Pages from ${origin} may not send commands to this lab.`));
      if (isPage && request.method === 'OPTIONS') return reply(204, undefined);
      if (!this.knowsToken(request))
        return reply(401, failure('invalid-command', 'The token in lab.json is missing or wrong.'));
      if (request.method !== 'POST' || request.url !== labCommandsPath)
        return reply(404, failure('invalid-command', `Only POST ${labCommandsPath} is served here.`));
      reply(200, await handler(parseLabCommand(await readJson(request))));
    } catch (error) {
      if (error instanceof LabError) reply(409, failure(error.code, error.message));
      else reply(500, failure('internal', messageOf(error)));
    }
  }

  private knowsToken(request: IncomingMessage): boolean {
    const given = Buffer.from(request.headers.authorization ?? '');
    const expected = Buffer.from(`Bearer ${this.token}`);
    return given.length === expected.length && timingSafeEqual(given, expected);
  }
}

/** Resolves when the response has been sent or the caller has disconnected. */
function closeOf(response: ServerResponse): Promise<void> {
  return new Promise((resolve) => response.once('close', resolve));
}

/** The CORS headers that let a page send a command and read the response (Fetch standard, 3.2). */
function allowPage(origin: string): Record<string, string> {
  return {
    vary: 'origin',
    'access-control-allow-origin': origin,
    'access-control-allow-methods': 'POST',
    'access-control-allow-headers': 'authorization, content-type',
    // The lab page polls several times a second, so the browser should cache the preflight response.
    'access-control-max-age': '600',
  };
}

function failure(code: string, message: string): { error: { code: string; message: string } } {
  return { error: { code, message } };
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bodyBytesMax)
      throw new LabError('invalid-command', `The command is longer than ${bodyBytesMax} bytes.`);
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8'));
  } catch (cause) {
    throw new LabError('invalid-command', 'The command is not valid JSON.', { cause });
  }
}
