import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { compile, copyFixtures, installInto } from './fresh-application.js';
import { installAhead } from './install-ahead.js';
import { run } from './run.js';

/** `parent` has NestJS installed. An application in a subfolder installs only the packages under test. */
type Place = () => { readonly parent: string; readonly libraries: readonly string[] };

const platforms = ['Express', 'Fastify'] as const;
type Observations<Result> = Record<string, Record<(typeof platforms)[number], Result>>;

/** Without `--legacy-peer-deps`, npm would install a second copy of NestJS. */
const installFlags = ['--legacy-peer-deps', '--ignore-scripts'];
const miss = (body: string) => ({ body, isHit: false });
const hit = (body: string) => ({ body, isHit: true });

/** Tests the bridge with one release of `@nestjs/cache-manager` and one of cache-manager. Every pair must behave the same. */
export function describeBridge(
  {
    nestCacheManager,
    cacheManager,
    type,
  }: { nestCacheManager: string; cacheManager: string; type: 'module' | 'commonjs' },
  place: Place,
): void {
  let application: string;
  const installed = installAhead(async () => {
    const { parent, libraries } = place();
    application = join(parent, `bridge-${nestCacheManager}-${cacheManager}`);
    await installInto(application, { type }, [
      ...[...installFlags, `@nestjs/cache-manager@${nestCacheManager}`, `cache-manager@${cacheManager}`, 'keyv@6.3.0'],
      // The parent's copy of the cache would import the parent's keyv.
      ...libraries.filter((tarball) => tarball.includes('quorumkit-cache-')),
    ]);
    copyFixtures('bridge', join(application, 'src'));
    await compile(application, { skipLibCheck: true });
  });

  it(`serves CACHE_MANAGER from the cache with @nestjs/cache-manager ${nestCacheManager} and cache-manager ${cacheManager}`, async () => {
    await installed();

    const seen = await run(application, process.execPath, 'dist/main.js');

    const rate = { value: 19, load: 1 };
    expect(JSON.parse(seen)).toEqual({
      wrap: [rate, rate],
      invalidate: [10, null],
      severalKeys: { stored: [0, 1, 2], remaining: [null, 1, 2], cleared: [null, null, null] },
      iterator: [['any text', 1]],
      keepsDates: true,
      ttlHours: 2,
      slowSet: 'new',
      refresh: ['old', 'old', 'new'],
      slowRefresh: null,
    });
  });
}

/** Tests cached routes with the libraries that translate them, trace them, load their data or keep their context. */
export function describeRouteLibraries(place: Place): void {
  let languages: Observations<
    Record<'cookie' | 'query' | 'wrapped', unknown> & { profiles: Record<'cached' | 'uncached', string[]> }
  >;
  let traces: Observations<unknown>;
  let documents: Observations<unknown>;
  let stores: Observations<unknown>;
  let sessions: Record<string, unknown>;
  let application: string;
  const installed = installAhead(async () => {
    application = join(place().parent, 'integrations');
    const packages = [
      ...['nestjs-i18n@10.8.5', 'nestjs-otel@8.1.2', '@sentry/nestjs@11.27.0'],
      ...['mongoose@9.15.2', 'mongoose8@npm:mongoose@8.24.15'],
      ...['@opentelemetry/api@1.10.0', '@opentelemetry/sdk-trace@3.2.0', '@opentelemetry/context-async-hooks@3.2.0'],
      ...['nestjs-cls@7.1.0', '@nestjs-cls/transactional@4.0.4', 'nestjs-pino@5.3.2', 'pino@10', 'pino-http@11'],
      ...['@mikro-orm/core@7.2.16', '@mikro-orm/postgresql@7.2.16', 'typeorm@1', 'typeorm-transactional@0.6.1'],
      ...['express-session@1', '@fastify/cookie@11', '@fastify/session@11', '@fastify/secure-session@8'],
    ];
    await installInto(application, { type: 'module' }, [...installFlags, ...packages]);
    copyFixtures('integrations', join(application, 'src'));
    await compile(application, { skipLibCheck: true });
  });
  beforeAll(async () => {
    await installed();
    languages = JSON.parse(await run(application, process.execPath, 'dist/languages.js'));
    traces = JSON.parse(await run(application, process.execPath, 'dist/traces.js'));
    documents = JSON.parse(await run(application, process.execPath, 'dist/documents.js'));
    stores = JSON.parse(await run(application, process.execPath, 'dist/stores.js'));
    sessions = JSON.parse(await run(application, process.execPath, 'dist/sessions.js'));
  });

  it.each(['express-session', '@fastify/session', '@fastify/secure-session'])(
    'has an entry for the data of each session of %s, with a user of TypeORM',
    (library) => {
      expect(sessions[library]).toEqual([miss('acme'), miss('globex'), hit('acme')]);
    },
  );

  describe.each(platforms)('on %s', (platform) => {
    const setups = ['before the cache', 'after the cache', 'after another interceptor and the cache'].flatMap(
      (order) => [`${order}, with its middleware`, `${order}, without its middleware`],
    );

    it.each(setups)('caches each language separately if the interceptor of nestjs-i18n runs %s', (setup) => {
      const { profiles, ...seen } = languages[setup]?.[platform] ?? {};

      const responses = [miss('Drachen'), miss('cerf-volant'), hit('Drachen'), hit('cerf-volant')];
      expect(seen).toEqual({
        cookie: responses,
        query: responses,
        wrapped: responses,
      });
      expect(profiles?.cached).toEqual(profiles?.uncached);
      expect(profiles?.cached).toEqual(expect.arrayContaining(['de Drachen', 'fr cerf-volant']));
    });

    it.each([
      ...['OpenTelemetry', 'Sentry', 'nestjs-pino', 'nestjs-i18n', 'MikroORM', 'typeorm-transactional'],
      ...['nestjs-cls with its ID', 'nestjs-cls in a transaction', 'nestjs-cls with a transaction in the method'],
    ])('serves hits of a method that uses the context of %s', (library) => {
      expect(stores[library]?.[platform]).toEqual([miss('true'), hit('true'), hit('true')]);
    });

    it('has an entry for each value in a proxy provider of nestjs-cls', () => {
      expect(stores['a proxy provider']?.[platform]).toEqual([miss('ann'), miss('bob'), hit('ann')]);
    });

    it.each(['8', '9'])('caches the plain results of Mongoose %s on a traced route, but no documents', (version) => {
      expect(documents[version]?.[platform]).toEqual({
        cached: ['lean', 'toObject', 'dto'],
      });
    });

    it.each(['@SentryTraced()', '@Span()'])('serves hits below %s, which traces every request', (decorator) => {
      const responses = [miss('tux 10'), hit('tux 10'), miss('kite 10'), miss('tux 12'), hit('tux 12')];
      expect(traces[decorator]?.[platform]).toEqual({ responses, loads: 3, spans: 5 });
    });
  });
}
