import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import { Query, UseInterceptors } from '@nestjs/common';

import { oneRoute } from '../../test/one-route.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

describe.each(adapters)('logDecisions, on %s,', (_, adapter) => {
  const start = routeApplication(adapter);

  it('shows neither the query nor the arguments of a route with a key', async () => {
    const lines: string[] = [];
    const ignore = () => undefined;
    const decorators = [UseInterceptors(CacheInterceptor), Cached({ key: () => 'toys/all' })];
    const controller = oneRoute(decorators, async () => 'tux', { parameters: [Query()] });
    const { get } = await start({ controllers: [controller], cache: { logDecisions: true } }, (app) =>
      app.useLogger({ log: ignore, warn: ignore, error: ignore, debug: (line: string) => lines.push(line) }),
    );

    for (const headers of [undefined, undefined, { authorization: 'ann' }]) await get('/toys?token=secret', headers);

    expect(lines.map((line) => line.split(':')[0])).toEqual(['"toys/all" load', '"toys/all" hit', 'GET /toys bypass']);
    expect(lines.join()).not.toContain('secret');
  });
});
