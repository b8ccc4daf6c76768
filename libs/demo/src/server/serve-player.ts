import fastify from 'fastify';
import { fileRoutes, PageFiles, playerRoutes } from '../lab-page/page-files.js';
import { Lessons, type RuleSource } from '../lessons/lessons.js';

export interface PlayerOptions {
  /** The port to listen on. Default: a free port. */
  readonly port?: number | undefined;
  /** The recorded run to replay, as unvalidated text. If it is omitted, the page about the safety rules opens. */
  readonly recording?: string | undefined;
  /** The name of the safety rule whose example runs the page shows first. */
  readonly rule?: string | undefined;
  readonly rules: RuleSource;
}

export interface ServedPlayer {
  readonly url: string;
  close(): Promise<void>;
}

/** Serves the replay player and the page about the safety rules on loopback. No store has to be running. */
export async function servePlayer({ port = 0, recording, rule, rules }: PlayerOptions): Promise<ServedPlayer> {
  const files = new PageFiles((markup) => markup.replace('data-served="by-store"', 'data-served="alone"'));
  const page = await files.folder('player');
  const lessons = new Lessons(rules);
  const chosen = rule === undefined ? '' : `#${new URLSearchParams({ rule })}`;
  const firstPath = recording === undefined ? `/lab/rules${chosen}` : '/lab/play';

  const server = fastify({ forceCloseConnections: true });
  server.addHook('onRequest', (request, reply, next) => {
    // The host name is checked to prevent DNS rebinding, in which another site's name resolves to this machine.
    if (['127.0.0.1', 'localhost'].includes(request.hostname)) next();
    else void reply.code(403).send('The player accepts only the host names 127.0.0.1 and localhost.');
  });
  for (const path of ['/', '/lab']) server.get(path, (_request, reply) => reply.redirect(firstPath));
  for (const route of playerRoutes) server.get(`/lab/${route}`, (request, reply) => page.open(request, reply));
  for (const route of fileRoutes) server.get(`/lab/${route}`, (request, reply) => files.send(request, reply));
  server.get('/lab/recorded', (_request, reply) => reply.code(recording === undefined ? 204 : 200).send(recording));
  // The body must be JSON, which a browser does not send cross-origin without a preflight request.
  server.post<{ Body?: { name?: unknown } }>('/lab/lessons', ({ body }) =>
    lessons.ask(typeof body?.name === 'string' ? body.name : undefined),
  );
  const origin = await server.listen({ host: '127.0.0.1', port });
  return { url: `${origin}${firstPath}`, close: () => server.close() };
}
