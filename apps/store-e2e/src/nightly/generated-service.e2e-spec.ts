import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import type { ProductList, ProductView } from '@toystore/contracts';
import { findFreeBasePort } from '@toystore/lab';
import { buildInputs, copyCheckout } from '@toystore/packing/checkout-copy';
import { namedBlock } from '../named-block.js';
import { until } from '../store-under-test.js';
import { workspace } from '../task-graph.js';

jest.setTimeout(600_000);

interface Command {
  readonly output: () => string;
  readonly status: Promise<unknown>;
}

const running = new Map<ChildProcess, Promise<unknown>>();
let copy: string;
let ports: { readonly PORT: number; readonly SAMPLE_PORT: number; readonly SECOND_SAMPLE_PORT: number };

function start(command: string, env: Readonly<Record<string, string>> = {}): Command {
  const PATH = [join(copy, 'node_modules/.bin'), process.env['PATH']].join(delimiter);
  const child = spawn(`exec ${command}`, { cwd: copy, shell: true, env: { PATH, HOME: process.env['HOME'], ...env } });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += String(text)));
  const status = once(child, 'close').then(([code]: unknown[]) => code);
  running.set(child, status);
  return { output: () => stripVTControlCharacters(output), status };
}

async function run(...args: Parameters<typeof start>): Promise<{ status: unknown; output: string }> {
  const { status, output } = start(...args);
  return { status: await status, output: output() };
}

async function expectSuccess(command: string): Promise<void> {
  const { status, output } = await run(command);
  if (status !== 0) throw new Error(`${command} failed:\n${output}`);
}

async function expectFailedServe(reason: string, ...args: Parameters<typeof start>): Promise<void> {
  const { status, output } = await run(...args);
  expect(output).toContain(reason);
  expect(output).not.toContain('Successfully ran');
  expect(status).not.toBe(0);
}

async function untilPrinted(command: Command, text: string): Promise<void> {
  await until(`"${text}" is printed`, async () => command.output().includes(text), 300_000).catch((error: Error) => {
    throw new Error(`${error.message}\n${command.output()}`);
  });
}

const getToy = (port: number, name = 'tux'): Promise<Response> => fetch(`http://127.0.0.1:${port}/toys/${name}`);

const recipe = (name: string): string => namedBlock(name);
const write = (path: string, text: string): void => {
  mkdirSync(dirname(join(copy, path)), { recursive: true });
  writeFileSync(join(copy, path), text);
};
const edit = (path: string, change: (text: string) => string): void =>
  write(path, change(readFileSync(join(copy, path), 'utf8')));

beforeAll(async () => {
  copy = realpathSync(mkdtempSync(join(tmpdir(), 'toystore-generator-')));
  copyCheckout(copy, [...buildInputs(), 'docs']);
  symlinkSync(join(workspace, 'node_modules/.bin'), join(copy, 'node_modules/.bin'));
  ports = { PORT: await findFreeBasePort(), SAMPLE_PORT: await freePort(), SECOND_SAMPLE_PORT: await freePort() };
  const settings = Object.entries(ports).map(([variable, port]) => `${variable}=${port}\n`);
  writeFileSync(join(copy, '.env.local'), settings.join(''));
  for (const name of ['sample', 'second-sample']) await expectSuccess(`nx g @toystore/generators:service ${name}`);
});

afterEach(async () => {
  for (const child of running.keys()) child.kill('SIGTERM');
  await Promise.all(running.values());
  running.clear();
});

afterAll(() => rmSync(copy, { recursive: true, force: true }));

describe('a generated service [needs a POSIX shell]', () => {
  it('passes the type check, lint, its tests and the formatter unedited', async () => {
    await expectSuccess('nx run-many -t typecheck lint test -p sample,second-sample');
    await expectSuccess('prettier --check apps/sample apps/second-sample tsconfig.json');
  });

  it('is in the lockfile that npm ci checks', async () => {
    await expectSuccess('npm ci --dry-run --offline --ignore-scripts');
  });

  it('responds with 503 without the store, and is restarted after an edit', async () => {
    const serve = start('nx serve sample');
    await untilPrinted(serve, 'listening');
    await untilPrinted(serve, 'The build is up to date');
    expect((await getToy(ports.SAMPLE_PORT)).status).toBe(503);

    const source = join(copy, 'apps/sample/src/main.ts');
    writeFileSync(source, `${readFileSync(source, 'utf8')}console.log('edited');\n`);

    await untilPrinted(serve, 'edited');
  });

  it('reads a toy from the store, alongside another generated service', async () => {
    const serve = start('nx run-many -t serve');
    await untilPrinted(serve, 'The toy store is open');

    for (const port of [ports.SAMPLE_PORT, ports.SECOND_SAMPLE_PORT]) {
      await untilPrinted(serve, `listening url=http://127.0.0.1:${port}`);
      expect(await (await getToy(port)).json()).toMatchObject({ data: { name: 'tux' } });
      expect((await getToy(port, 'no-such-toy')).status).toBe(404);
    }
  });
});

describe('the recipe for a route that shows toys [needs a POSIX shell]', () => {
  const fileOf = (role: string): string => `apps/frontend/src/related/related.${role}.ts`;
  const testFile = fileOf('controller.integration.spec');
  const moduleFile = fileOf('module');
  const brokenModule = (): string => recipe('related-module').replace('[ProductsModule]', '[ProductsModule].slice(1)');

  beforeAll(async () => {
    const npmSettings = Object.entries(process.env).filter(([name]) => /^npm_config_(registry|cache)$/i.test(name));
    write('generate.sh', recipe('nest-generate'));
    const generated = await run('sh -e generate.sh', Object.fromEntries(npmSettings) as Record<string, string>);
    expect(generated).toMatchObject({ status: 0 });
    await expectSuccess('nx run frontend:build');
  });

  beforeEach(() => {
    write(fileOf('controller'), recipe('related-controller'));
    write(moduleFile, recipe('related-module'));
    write(testFile, recipe('related-test'));
  });

  it('passes nx test, which names the files that it left out', async () => {
    const output = expect.stringMatching(/Tests: +1 passed[^]*Left out: typed-client.*npx nx integration frontend/);

    expect(await run('nx test frontend related typed-client')).toEqual({ status: 0, output });
  });

  it.each([
    ['a wrong expectation', testFile, () => recipe('related-test').replace('95 }] }', '94 }] }'), 'toMatchObject'],
    ['a broken injection', moduleFile, brokenModule, "Nest can't resolve dependencies"],
  ])('fails nx test with %s', async (_, file, text, reason) => {
    write(file, text());

    expect(await run('nx test frontend related')).toEqual({ status: 1, output: expect.stringContaining(reason) });
  });

  it('ends nx test with a failure if a broken injection stops the tests of AppModule', async () => {
    write(moduleFile, brokenModule());
    const output = expect.stringContaining("Nest can't resolve dependencies");

    expect(await run('nx test frontend app.module')).toEqual({ status: 1, output });
  });

  it('is served once a broken injection is fixed, and shows the stock after each sale', async () => {
    write(moduleFile, recipe('related-module').replace('[ProductsModule]', '[]'));
    const serve = start('nx run-many -t serve -p frontend,order,catalog');
    await untilPrinted(serve, 'The build failed');
    write(moduleFile, brokenModule());
    await untilPrinted(serve, 'It starts again when you save a source file');
    write(moduleFile, recipe('related-module'));
    await untilPrinted(serve, 'The toy store is open');
    const store = `http://127.0.0.1:${ports.PORT}`;
    const closest = async (): Promise<ProductView> =>
      ((await (await fetch(`${store}/products/tux/related`)).json()) as ProductList).data[0] as ProductView;
    const { name, quantity } = await closest();

    await fetch(`${store}/orders`, { method: 'POST', body: JSON.stringify({ name, quantity: 5 }) });

    expect(await closest()).toMatchObject({ name, quantity: quantity - 5 });
    expect((await fetch(`${store}/products/no-such-toy/related`)).status).toBe(404);
  });

  // Later tests expect an empty store.
  afterAll(() => rmSync(join(copy, 'data/var'), { recursive: true, force: true }));
});

describe('the recipes for contributors [needs a POSIX shell]', () => {
  it('put a service behind the frontend, and add a field to products', async () => {
    write('libs/contracts/src/reviews/review.ts', recipe('contract'));
    edit('libs/contracts/src/index.ts', (text) => `${text}export { Review } from './reviews/review.js';`);
    edit(
      'apps/sample/src/toys/toys.module.ts',
      (text) => `import { Body, Controller, Post } from '@nestjs/common';
      import { Review } from '@toystore/contracts';
      @Controller('reviews') class Reviews {
        constructor(private readonly toys: ToysService) {}
        @Post() add(@Body() review: Review) { return this.toys.find(review.toy).then(() => review); }
      }
      ${text.replace('controllers: [', '$&Reviews, ')}`,
    );
    const setting = `\n/** The URL of the reviews service. */\nreviewsUrl: baseUrl('REVIEWS_URL', { default: 'http://127.0.0.1:${ports.SAMPLE_PORT}' }),`;
    edit('apps/frontend/src/config/frontend.config.ts', (text) =>
      text.replace('balancedDelayMs,', '$& baseUrl,').replace('...common,', `$& ${setting}`),
    );
    write('apps/frontend/src/reviews/reviews.module.ts', recipe('typed-client'));
    edit(
      'apps/frontend/src/app.module.ts',
      (text) =>
        `import { ReviewsModule } from './reviews/reviews.module.js';${text.replace('StoreModule,', '$& ReviewsModule,')}`,
    );
    edit(
      'libs/contracts/src/products/product-details.ts',
      (text) => recipe('product-field') + text.slice(text.indexOf('export function')),
    );
    edit('libs/service/src/settings/misspelled-settings.ts', (text) => text.replace("'RESTOCK',", "$& 'REVIEWS_URL',"));
    edit('apps/frontend/src/docs/api-document.integration.spec.ts', (text) =>
      text.replace('\ndescribe(', `${recipe('api-example')}$&`),
    );
    write('brands.csv', 'name,quantity,price,brand\ntux,1,25.99,Acme\n');
    const serve = start('nx run-many -t serve');
    await untilPrinted(serve, 'The toy store is open');
    await untilPrinted(serve, `listening url=http://127.0.0.1:${ports.SAMPLE_PORT}`);
    const store = `http://127.0.0.1:${ports.PORT}`;
    const review = (toy: string) =>
      fetch(`${store}/reviews`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ toy, stars: 5 }),
      });

    expect(await (await review('tux')).json()).toEqual({ toy: 'tux', stars: 5 });
    expect(await (await review('yeti')).json()).toMatchObject({ status: 404, detail: expect.stringContaining('yeti') });
    await expectSuccess('node tools/lab/dist/main.js toys import brands.csv');
    expect(await (await fetch(`${store}/products/tux`)).json()).toMatchObject({ data: { brand: 'Acme' } });
  });

  it('add a field to orders, which does not compile without its log version', async () => {
    const file = 'libs/contracts/src/orders/order-content.ts';
    const [, field = '', versions = ''] = /\/\/ …\n([^]*)\}\n\n(const .*)/.exec(recipe('order-field')) ?? [];
    edit(file, (text) => text.replace('readonly note?: string;', `$&\n${field}`));
    const { status, output } = await run('nx run contracts:build');
    expect([status === 0, output]).toEqual([false, expect.stringContaining("'coupon' is missing")]);

    edit(file, (text) => text.replace(/^const orderFieldVersions.*/m, versions));
    await untilPrinted(start('nx serve frontend'), 'The toy store is open');
    const orders = `http://127.0.0.1:${ports.PORT}/orders`;
    const placed = await fetch(orders, { method: 'POST', body: '{"name":"tux","quantity":1,"coupon":"SPRING"}' });

    expect(await placed.json()).toMatchObject({ data: { order_number: 0 } });
    expect(await (await fetch(`${orders}/0`)).json()).toMatchObject({ data: { coupon: 'SPRING' } });
  });

  it('end with passing tests', async () => {
    await expectSuccess('nx run docs:reference');

    await expectSuccess(
      'jest api-document settings-files app.module.integration corrections projection product-fields field-gate field-versions describe-messages',
    );
  });

  it('leave data that the unchanged catalog rejects without a stack trace', async () => {
    const { status, output } = await run(`node ${JSON.stringify(join(workspace, 'apps/catalog/dist/main.js'))}`, {
      DATA_DIR: join(copy, 'data/var/catalog'),
      PORT: String(ports.PORT + 2),
      CLUSTER_SECRET: 's'.repeat(32),
    });

    expect(status).toBe(1);
    expect(output).toContain('written by a later release');
    expect(output).not.toContain('    at ');
  });
});

describe('nx serve [needs a POSIX shell]', () => {
  it.each([
    ['sample', () => ports.SAMPLE_PORT, 'EADDRINUSE'],
    ['catalog', () => ports.PORT + 2, 'another process uses port'],
    ['order', () => ports.PORT + 12, 'order-2 was not started'],
  ])('fails if a port of %s is in use', async (project, port, reason) => {
    const server = createServer().listen(port(), '127.0.0.1');
    await once(server, 'listening');
    try {
      await expectFailedServe(reason, `nx serve ${project}`);
    } finally {
      server.close();
    }
  });

  it('fails if a service that the frontend depends on cannot start', async () => {
    await expectFailedServe('catalog has failed', 'nx serve frontend', { RESTOCK: 'sometimes' });
  });

  it('fails if its target names an unknown service', async () => {
    const manifest = join(copy, 'apps/second-sample/package.json');
    writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('main.js second-sample', 'main.js vouchers'));

    await expectFailedServe("no service or process named 'vouchers'", 'nx serve second-sample');
  });
});
