import { expect, it } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { FakeCatalog } from '@toystore/domain/testing';
import { AppModule } from '../app.module.js';
import { OrderApp } from './order-app.js';

it('closes an application that fails to start, and rejects with the cause', async () => {
  let isClosed = false;
  const broken = {
    onApplicationBootstrap: () => Promise.reject(new Error('broken hook')),
    onApplicationShutdown: () => void (isClosed = true),
  };
  const builder = Test.createTestingModule({
    imports: [AppModule],
    providers: [{ provide: 'broken', useValue: broken }],
  });

  await expect(OrderApp.start(new FakeCatalog({}), {}, builder)).rejects.toThrow('broken hook');

  expect(isClosed).toBe(true);
});
