import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { AppModule } from '../app.module.js';
import { CatalogApp } from './catalog-app.js';

it('closes an application that fails to start, and rejects with the cause', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'catalog-app-'));
  await writeFile(join(folder.path, 'toys.csv'), 'name,quantity,price\ntux,10,9.99\n');
  let isClosed = false;
  const broken = {
    onApplicationBootstrap: () => Promise.reject(new Error('broken hook')),
    onApplicationShutdown: () => void (isClosed = true),
  };
  const builder = Test.createTestingModule({
    imports: [AppModule],
    providers: [{ provide: 'broken', useValue: broken }],
  });

  await expect(CatalogApp.start({ store: new MemoryLogStore(), folder: folder.path }, builder)).rejects.toThrow(
    'broken hook',
  );

  expect(isClosed).toBe(true);
});
