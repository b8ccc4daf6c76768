import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { compile, installInto, isolatedAddPackage } from './fresh-application.js';
import { run } from './run.js';

const program = `
import { parseDto, PlaceOrderBody, StoreClient } from '@toystore/contracts';
console.log([3, 0].map((quantity) => parseDto(PlaceOrderBody, { name: 'tux', quantity }).ok).join(), StoreClient.name);
`;

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-contracts-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

it('add-package.mjs installs the contracts, with which another application compiles and validates an order', async () => {
  const application = join(folder, 'application');
  await installInto(application, { type: 'module' }, ['@types/node@26']);
  await mkdir(join(application, 'src'));
  await writeFile(join(application, 'src/main.ts'), program);

  await run(application, process.execPath, isolatedAddPackage(folder), 'contracts');
  await compile(application);

  expect(await run(application, process.execPath, 'dist/main.js')).toBe('true,false StoreClient\n');
});
