import { Readable } from 'node:stream';

import {
  createParamDecorator,
  ForbiddenException,
  Header,
  Headers,
  HttpCode,
  Redirect,
  Render,
  Req,
  Res,
  Scope,
  StreamableFile,
  type ExecutionContext,
  type INestApplication,
  type NestInterceptor,
  type Provider,
} from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import type { NestExpressApplication } from '@nestjs/platform-express';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { map, retry, tap } from 'rxjs';

import type { CachedOptions } from '../../src/index.js';

export type Platform = 'Express' | 'Fastify';

/** Data that the application adds outside the cache. It changes without an invalidation. */
export const outside = { banner: 0 };

/** The methods that Express and Fastify responses have in common. */
export interface AnyResponse {
  header(name: string, value: string | string[]): unknown;
  status(code: number): unknown;
  locals?: object;
}

export interface AnyRequest {
  readonly headers: Readonly<Record<string, string | undefined>>;
}

/** The result of a handler for a resource that does not exist. */
export const missing = Symbol('missing');

export interface Handler {
  readonly decorators?: readonly MethodDecorator[];
  readonly options?: CachedOptions;
  /** Decorates the method's parameter. Without it, the method has no arguments. */
  readonly argument?: ParameterDecorator;
  /** The request header that names the tenant. */
  readonly tenantHeader?: string;
  /** The `Vary` header that a middleware sets for the route. */
  readonly middlewareVary?: string;
  respond(revision: number, argument: never, request: AnyRequest): unknown;
}

/** The cache ignores this header, so visitors who differ only in it have the same key. */
export const addressHeader = 'x-forwarded-for';
export const [office, street] = ['127.0.0.2', '127.0.0.3'];

const addressIn = ({ headers }: AnyRequest): string | undefined => headers[addressHeader];
const addressOf = (context: ExecutionContext): string | undefined => addressIn(context.switchToHttp().getRequest());
const Visitor = createParamDecorator((_: unknown, context) => ({ address: addressOf(context) }));

function requireOffice(address: string | undefined): void {
  if (address === street) throw new ForbiddenException();
}

/** A handler that takes the response and the request, and by default declares that it reads only what the key has. */
function open(
  respond: (revision: number, response: AnyResponse, request: AnyRequest) => unknown,
  options: CachedOptions = { inputs: () => [] },
): Handler {
  const argument: ParameterDecorator = (target, name) => {
    Res({ passthrough: true })(target, name, 0);
    Req()(target, name, 1);
  };
  return { argument, options, respond };
}

export const handlers: Readonly<Record<string, Handler>> = {
  object: { respond: (revision) => ({ revision, at: new Date(0), name: '<Tüx>' }) },
  array: { respond: (revision) => [revision] },
  text: { respond: (revision) => `hé ${revision}` },
  nothing: { respond: (revision) => (revision % 2 === 0 ? undefined : null) },
  buffer: { respond: (revision) => Buffer.from([revision, 255]) },
  file: { respond: (revision) => new StreamableFile(Buffer.from(`toy ${revision}`), { type: 'text/csv' }) },
  stream: { respond: (revision) => new StreamableFile(Readable.from(['toy ', `${revision}`])) },
  'long stream': { respond: (revision) => new StreamableFile(Readable.from(['toy '.repeat(200), `${revision}`])) },
  '@Render': { decorators: [Render('toy')], respond: (revision) => ({ revision }) },
  '@Render with locals': {
    decorators: [Render('toy')],
    ...open((revision, response) => ((response.locals = { ...response.locals, revision }), {})),
  },
  '@Redirect': { decorators: [Redirect()], respond: (revision) => ({ url: `/toys/${revision}` }) },
  '@HttpCode': { decorators: [HttpCode(203)], respond: (revision) => ({ revision }) },
  '@Header': {
    decorators: [Header('Cache-Control', 'max-age=5'), Header('X-Shop', 'toys')],
    respond: (revision) => {
      if (revision % 3 === 2) throw new ForbiddenException();
      return { revision };
    },
  },
  'declared ETag': {
    decorators: [Header('ETag', () => `"${outside.banner}"`)],
    respond: () => ({ name: 'tux' }),
  },
  'own headers': open((revision, response) => (response.header('X-Total', [`${revision}`, '9']), ['tux']), {
    inputs: () => [],
    storeHeaders: ['x-total'],
  }),
  'an unnamed header': open(
    (revision, response, request) => (response.header('X-Address', `${addressIn(request)}`), [revision]),
  ),
  'own status': open((revision, response) => (response.status(revision % 2 === 0 ? 202 : 410), { revision })),
  'own Cache-Control': open((revision, response) => (response.header('Cache-Control', 'max-age=9'), [revision]), {
    inputs: () => [],
    storeHeaders: ['cache-control'],
  }),
  'own redirect': open((revision, response) => (response.status(302), response.header('Location', `/${revision}`), '')),
  cookie: open((revision, response) => (response.header('Set-Cookie', `seen=${revision}`), { revision })),
  'tenant header': { tenantHeader: 'x-tenant', ...open((revision, _, { headers }) => [revision, headers['x-tenant']]) },
  // The cache ignores `User-Agent` and `Referer` unless the response names them in `Vary`.
  'Vary from the handler': {
    tenantHeader: 'user-agent',
    ...open(
      (revision, response, { headers }) => (response.header('Vary', 'User-Agent'), [revision, headers['user-agent']]),
      { inputs: () => [], storeHeaders: ['vary'] },
    ),
  },
  'Vary from a middleware': {
    tenantHeader: 'referer',
    middlewareVary: 'Referer',
    ...open((revision, _, { headers }) => [revision, headers['referer']]),
  },
  'an ignored header as an argument': {
    argument: Headers(addressHeader),
    respond: (revision, address) => [revision, address],
  },
  'a custom argument': { argument: Visitor(), respond: (revision, visitor) => [revision, visitor] },
  'a pipe that checks the visitor': {
    argument: Visitor({ transform: ({ address }: { address?: string }) => requireOffice(address) }),
    respond: (revision) => [revision],
  },
  'declared inputs': open((revision, _, request) => [revision, addressIn(request)], {
    inputs: ({ headers }) => headers[addressHeader],
  }),
  'undeclared inputs': open((revision, _, request) => [revision, addressIn(request)], {}),
  absent: { respond: (revision) => (revision % 2 === 0 ? missing : { revision }) },
  error: open((revision, response) => {
    response.header('Retry-After', `${revision}`);
    throw revision % 2 === 0 ? new ForbiddenException() : new Error('The shelf is broken.');
  }),
};

/** Applies `change` to the results that are sent as JSON. Like many real interceptors, it fails on `undefined`. */
function changing(change: (result: object, context: ExecutionContext) => unknown): NestInterceptor {
  const isKept = (result: object): boolean =>
    result instanceof StreamableFile || Buffer.isBuffer(result) || Object.hasOwn(result, 'url');
  return {
    intercept: (context, next) =>
      next.handle().pipe(map((result: object) => (isKept(result) ? result : change(result, context)))),
  };
}

const withBanner = changing((data) => ({ data, banner: outside.banner }));

/** The interceptors that a route has before and after the cache. */
export const bindings: Readonly<Record<string, Partial<Record<'outer' | 'inner', NestInterceptor>>>> = {
  alone: {},
  'inner interceptor': { inner: changing((data) => ({ data })) },
  'inner interceptor that names the visitor': {
    inner: changing((data, context) => ({ data, to: addressOf(context) })),
  },
  'inner interceptor that modifies the result': {
    inner: changing((data, context) =>
      addressOf(context) === street ? Object.assign(data, { revision: 'hidden' }) : data,
    ),
  },
  'inner check': { inner: { intercept: (context, next) => (requireOffice(addressOf(context)), next.handle()) } },
  'inner check of the result': {
    inner: { intercept: (context, next) => next.handle().pipe(tap(() => requireOffice(addressOf(context)))) },
  },
  'inner header for the visitor': {
    inner: {
      intercept: (context, next) => {
        context
          .switchToHttp()
          .getResponse<AnyResponse>()
          .header('X-Visitor', `${addressOf(context)}`);
        return next.handle();
      },
    },
  },
  'outer interceptor': { outer: withBanner },
  'outer retry': { outer: { intercept: (_, next) => next.handle().pipe(retry(1)) } },
};

/** Something that an application applies to all of its routes. */
export interface Surrounding {
  readonly only?: Platform;
  readonly providers?: Provider[];
  prepare?(app: INestApplication): unknown;
}

type Method = (this: unknown, body: unknown, ...others: unknown[]) => unknown;
type NodeResponse = Record<'json' | 'send' | 'end', Method> & { setHeader(name: string, value: string): void };

function middleware(change: (response: NodeResponse) => void): (app: INestApplication) => unknown {
  return (app) => app.use((_: unknown, response: NodeResponse, next: () => void) => (change(response), next()));
}

function replace<M extends string>(response: Record<M, Method>, method: M, change: (body: unknown) => unknown): void {
  const original = response[method];
  response[method] = function (body, ...others) {
    return original.call(this, change(body), ...others);
  };
}

/** Writes the banner over the last byte of a serialized body, which keeps `Content-Length` true. */
function stamped(body: unknown): unknown {
  if (typeof body !== 'string' && !Buffer.isBuffer(body)) return body;
  const bytes = Buffer.from(body);
  bytes[bytes.length - 1] = 65 + (outside.banner % 26);
  return typeof body === 'string' ? bytes.toString() : bytes;
}

const enveloped = (data: unknown): object => ({ data, banner: outside.banner });
const serialized = (data: unknown): string => JSON.stringify(enveloped(data));
const fastifyOf = (app: INestApplication) => app.getHttpAdapter().getInstance() as FastifyInstance;

export const surroundings: Readonly<Record<string, Surrounding>> = {
  nothing: {},
  'middleware that sets headers': {
    prepare: middleware((response) => {
      response.setHeader('Cache-Control', 'no-store');
      response.setHeader('X-Banner', `${outside.banner}`);
    }),
  },
  'middleware that sets the content type': {
    prepare: middleware((response) => response.setHeader('Content-Type', 'application/vnd.api+json')),
  },
  useGlobalInterceptors: { prepare: (app) => app.useGlobalInterceptors(withBanner) },
  APP_INTERCEPTOR: { providers: [{ provide: APP_INTERCEPTOR, useValue: withBanner }] },
  'a request-scoped APP_INTERCEPTOR': {
    providers: [{ provide: APP_INTERCEPTOR, scope: Scope.REQUEST, useFactory: () => withBanner }],
  },
  'a replaced res.end': { prepare: middleware((response) => replace(response, 'end', stamped)) },
  'a replaced reply method of the adapter': {
    prepare: (app) => {
      const adapter = app.getHttpAdapter();
      const reply = adapter.reply.bind(adapter);
      adapter.reply = (response, body, status) => reply(response, Array.isArray(body) ? enveloped(body) : body, status);
    },
  },
  'a replaced res.json': {
    only: 'Express',
    prepare: middleware((response) => replace(response, 'json', enveloped)),
  },
  'a replaced res.send': {
    only: 'Express',
    prepare: middleware((response) => replace(response, 'send', stamped)),
  },
  'json replacer': {
    only: 'Express',
    prepare: (app) =>
      (app as NestExpressApplication).set('json replacer', (_: string, value: unknown) =>
        typeof value === 'number' ? `${value} ${outside.banner}` : value,
      ),
  },
  'a replaced reply.send': {
    only: 'Fastify',
    prepare: (app) =>
      fastifyOf(app).addHook('onRequest', async (_, reply) =>
        replace(reply as unknown as NodeResponse, 'send', (body) => (Array.isArray(body) ? enveloped(body) : body)),
      ),
  },
  'an onSend hook': {
    only: 'Fastify',
    prepare: (app) => fastifyOf(app).addHook('onSend', async (_request, _reply, body) => stamped(body)),
  },
  'a preSerialization hook': {
    only: 'Fastify',
    prepare: (app) => fastifyOf(app).addHook('preSerialization', async (_request, _reply, body) => enveloped(body)),
  },
  setReplySerializer: {
    only: 'Fastify',
    prepare: (app) => fastifyOf(app).setReplySerializer(serialized),
  },
  'a response schema': {
    only: 'Fastify',
    prepare: (app) =>
      fastifyOf(app).addHook('onRoute', (route) => {
        route.schema = { response: { 200: { type: 'object', properties: { revision: { type: 'string' } } } } };
      }),
  },
  'reply.serializer': {
    only: 'Fastify',
    prepare: (app) => fastifyOf(app).addHook('onRequest', async (_, reply) => void reply.serializer(serialized)),
  },
};

/** Installs a template engine that renders the result together with the banner. */
export function installViews(app: INestApplication, platform: Platform): void {
  const page = ({ revision, data }: Record<string, unknown>): string =>
    `<p>${JSON.stringify(data ?? revision)} ${outside.banner}</p>`;
  class View {
    readonly path = 'toy';
    render(locals: Record<string, unknown>, done: (error: null, html: string) => void): void {
      done(null, page(locals));
    }
  }
  if (platform === 'Express') (app as NestExpressApplication).set('view', View);
  else
    fastifyOf(app).decorateReply('view', function (this: FastifyReply, _: string, locals: Record<string, unknown>) {
      return this.type('text/html').send(page({ ...(this as AnyResponse).locals, ...locals }));
    });
}
