import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import { Controller, Get, Header, Next, Param, Res, Sse } from '@nestjs/common';
import { EMPTY } from 'rxjs';

import { startFastify } from '../../test/fastify-application.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { CoherentCacheModule } from './coherent-cache.module.js';

@Controller('toys')
class ToysController {
  @Sse('news')
  @Cached()
  news() {
    return EMPTY;
  }

  @Get('sent')
  @Cached()
  sent(@Res() response: { send(body: string): void }) {
    response.send('by itself');
  }

  @Get('next')
  @Cached()
  next(@Next() next: () => void) {
    next();
  }

  @Get(['files', 'papers'])
  @Cached()
  file() {
    return {};
  }

  @Get(['keyed', 'named'])
  @Cached({ key: () => 'toys/keyed' })
  keyed() {
    return {};
  }

  @Get('passed')
  @Header('X-Toys', '1')
  @Cached({ inputs: () => [], storeHeaders: ['x-toys'] })
  passed(@Res({ passthrough: true }) response: { header(name: string, value: string): void }) {
    response.header('x-toys', '2');
    return {};
  }

  @Get(':name')
  @Cached()
  toy(@Param('name') name: string) {
    return { name };
  }
}

@Controller('plush')
class PlushController extends ToysController {}

describe('@Cached routes that cannot be cached, such as @Sse routes or routes without a key', () => {
  it('are rejected at startup, with an error that names all of them', async () => {
    const imports = [CoherentCacheModule.forRoot({ instances: 'one', metrics: false })];

    const rejection = await startFastify({ imports, controllers: [ToysController, PlushController] }).then(
      () => undefined,
      (error: { readonly problems: readonly string[] }) => error.problems,
    );

    expect(rejection?.map((problem) => problem.split(' ').slice(0, 4).join(' '))).toEqual([
      'ToysController.news is an @Sse',
      'ToysController.sent sends its response',
      'ToysController.next sends its response',
      'ToysController.file has no key,',
      'PlushController.news is an @Sse',
      'PlushController.sent sends its response',
      'PlushController.next sends its response',
      'PlushController.file has no key,',
      'PlushController.passed has no key,',
      'PlushController.toy has no key,',
    ]);
  });
});
