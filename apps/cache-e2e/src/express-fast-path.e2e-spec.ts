import 'reflect-metadata';

import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import {
  Controller,
  Get,
  Header,
  HttpCode,
  Module,
  NotFoundException,
  Redirect,
  Res,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
  type ArgumentsHost,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter, type NestExpressApplication } from '@nestjs/platform-express';
import { hasPostgres, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';
import { map } from 'rxjs';

import { absent, Cached, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';

type Method = (this: Response, ...parameters: unknown[]) => unknown;

interface Response extends Record<'json' | 'send' | 'end', Method> {
  setHeader(name: string, value: string): this;
  status(code: number): this;
}

let serializations = 0;

class Toy {
  readonly name = '<Tüx>';

  toJSON(): object {
    serializations += 1;
    return { name: this.name, cost: 7 };
  }
}

const enveloping: NestInterceptor = { intercept: (_, next) => next.handle().pipe(map((data: unknown) => ({ data }))) };
const guard = {
  canActivate: (context: ExecutionContext) =>
    context.getArgByIndex<{ headers: Record<string, string> }>(0).headers['user-agent'] !== 'robot',
};
const filter = { catch: (_: unknown, host: ArgumentsHost) => host.getArgByIndex<Response>(1).status(410).send('Gone') };

@Controller()
@UseGuards(guard)
class Toys {
  @Get('plain') @Cached() plain() {
    return new Toy();
  }
  @Get('declared')
  @HttpCode(203)
  @Header('X-Shop', 'toys')
  @Header('Content-Type', 'application/json')
  @Cached()
  declared() {
    return new Toy();
  }
  @Get('set') @Cached() set(@Res({ passthrough: true }) response: Response) {
    response.status(202).setHeader('x-total', '1');
    return new Toy();
  }
  @Get('inner') @UseInterceptors(enveloping) @Cached() inner() {
    return new Toy();
  }
  @Get('opted-out') @Cached({ fastPath: false }) optedOut() {
    return new Toy();
  }
  @Get('typed') @Header('Content-Type', 'text/csv') @Cached() typed() {
    return { statusCode: 400 };
  }
  @Get('empty') @HttpCode(204) @Cached() empty() {
    return new Toy();
  }
  @Get('text') @Cached() text() {
    return 'tux';
  }
  @Get('moved') @Redirect('/plain') @Cached() moved() {
    return { url: '/text' };
  }
  @Get('absent') @UseFilters(filter) @Cached() absent() {
    return absent();
  }
  @Get('failing') @UseFilters(filter) @Cached() failing() {
    throw new NotFoundException();
  }
}

@Controller({ path: 'scoped', scope: Scope.REQUEST })
class ScopedToys {
  @Get() @Cached() plain() {
    return new Toy();
  }
}

const allPaths = [
  'plain',
  'declared',
  'set',
  'inner',
  'typed',
  'empty',
  'text',
  'moved',
  'absent',
  'failing',
  'scoped',
];

interface Setup {
  readonly paths?: readonly string[];
  readonly adapter?: () => ExpressAdapter;
  readonly prepare?: (app: NestExpressApplication) => unknown;
}

/** Wraps the named method of each Express response, so that it copies its first argument into `x-observed`. */
function observing(name: 'json' | 'send' | 'end'): Setup {
  const middleware = (_request: unknown, response: Response, next: () => void): void => {
    const original = response[name];
    response[name] = function (body, ...others) {
      this.setHeader('x-observed', encodeURIComponent(`${typeof body} ${String(body)}`));
      return original.call(this, body, ...others);
    };
    next();
  };
  return { prepare: (app) => app.use(middleware) };
}

function envelopeInExpress(app: NestExpressApplication): void {
  const shared = Object.getPrototypeOf(app.getHttpAdapter().getInstance().response) as Response;
  const { json } = shared;
  if (jest.isMockFunction(json)) return;
  jest.spyOn(shared, 'json').mockImplementation(function (this: Response, data) {
    return json.call(this, { data });
  });
}

class EnvelopingAdapter extends ExpressAdapter {
  override reply(response: unknown, data: unknown, status?: number): unknown {
    return super.reply(response, { data }, status);
  }
}

const setups: Record<string, Setup> = {
  'no customization': { paths: allPaths },
  'middleware that wraps res.json': observing('json'),
  'middleware that wraps res.send': observing('send'),
  'middleware that wraps res.end': observing('end'),
  'a patched Express': { prepare: envelopeInExpress },
  'a subclass of the adapter': { adapter: () => new EnvelopingAdapter() },
  'json spaces': { prepare: (app) => app.set('json spaces', 2) },
  'json escape': { prepare: (app) => app.set('json escape', true) },
  'json replacer': { prepare: (app) => app.set('json replacer', ['name']) },
  'a global interceptor': { prepare: (app) => app.useGlobalInterceptors(enveloping) },
  'a global interceptor that is added after startup': {
    prepare: async (app) => (await app.init()).useGlobalInterceptors(enveloping),
  },
};

(hasPostgres ? describe : describe.skip)('a cache hit on Express', () => {
  const apps: NestExpressApplication[] = [];
  let server: TestServer;

  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    for (const app of apps.splice(0)) await app.close();
  });
  afterAll(() => server?.dispose());

  async function start({
    adapter,
    prepare,
    fastPath = true,
  }: Setup & { readonly fastPath?: boolean }): Promise<string> {
    const database = followPostgres(server.url, { tables: 'all', install: true });
    @Module({
      imports: [CoherentCacheModule.forRoot({ database, fastPath, metrics: false })],
      controllers: [Toys, ScopedToys],
    })
    class Root {}
    const app = await NestFactory.create<NestExpressApplication>(Root, adapter?.() ?? new ExpressAdapter(), {
      logger: false,
    });
    apps.push(app);
    await prepare?.(app);
    await app.listen(0, '127.0.0.1');
    return app.getUrl();
  }

  /** Sends requests that cause a cache miss, a hit, a HEAD response, a revalidation and a rejection by the guard. */
  async function transcriptOf(url: string): Promise<readonly object[]> {
    const requests: RequestInit[] = [
      {},
      {},
      { method: 'HEAD' },
      { headers: { 'if-none-match': '*' } },
      { headers: { 'user-agent': 'robot' } },
    ];
    const transcript: object[] = [];
    for (const request of requests) {
      const response = await fetch(url, { ...request, redirect: 'manual' });
      const headers = [...response.headers].filter(([name]) => !['date', 'age', 'cache-status'].includes(name));
      transcript.push({ status: response.status, headers, body: await response.text() });
    }
    return transcript;
  }

  it.each([
    ['plain', 0],
    ['declared', 0],
    ['set', 0],
    ['inner', 0],
    ['scoped', 0],
    ['opted-out', 1],
  ])(
    'does not serialize the cached value again unless the route opts out of the fast path (route: /%s, serializations: %d)',
    async (path, count) => {
      const url = `${await start({})}/${path}`;
      await fetch(url);
      serializations = 0;

      const hit = await fetch(url);

      expect([hit.headers.get('cache-status'), serializations]).toEqual([expect.stringContaining('; hit'), count]);
    },
  );

  it.each(Object.entries(setups))(
    'gives the same response with and without the fast path that reuses serialized JSON, given %s',
    async (_, setup) => {
      const { paths = ['plain', 'scoped'] } = setup;
      const transcriptsAt = (url: string) => Promise.all(paths.map((path) => transcriptOf(`${url}/${path}`)));
      const expected = await transcriptsAt(await start({ ...setup, fastPath: false }));

      expect(await transcriptsAt(await start(setup))).toEqual(expected);
    },
  );
});
