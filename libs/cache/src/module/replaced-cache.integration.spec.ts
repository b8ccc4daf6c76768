import 'reflect-metadata';
import { expect, it } from '@jest/globals';
import { Controller, Get, UseInterceptors } from '@nestjs/common';
import { Test } from '@nestjs/testing';

import { Cached, CacheInterceptor, CoherentCache, versioned } from '../index.js';
import { CoherentCacheTestingModule, createTestingCache } from '../testing/coherent-cache-testing.module.js';

@Controller('toys')
@UseInterceptors(CacheInterceptor)
class ToysController {
  @Get(':name')
  @Cached()
  find(): unknown {
    return versioned({ price: 10 }, { epoch: 1, sequence: 3 });
  }
}

it('serves hits after a test has replaced the cache of the module', async () => {
  const module = await Test.createTestingModule({
    imports: [CoherentCacheTestingModule.forRoot()],
    controllers: [ToysController],
  })
    .overrideProvider(CoherentCache)
    .useValue(createTestingCache())
    .compile();
  const app = module.createNestApplication();
  await app.listen(0, '127.0.0.1');

  const url = `${await app.getUrl()}/toys/tux`;
  await fetch(url);
  const { headers } = await fetch(url).finally(() => app.close());

  expect(headers.get('cache-status')).toContain('; hit');
});

it('lets a unit test of a controller provide only a mock of the cache', async () => {
  const providers = [{ provide: CoherentCache, useValue: {} }];
  const module = await Test.createTestingModule({ controllers: [ToysController], providers }).compile();

  expect(module.get(ToysController).find()).toMatchObject({ value: { price: 10 } });
});
