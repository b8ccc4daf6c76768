import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { publicApp } from '../testing/public-app.js';

const compiler = join(import.meta.dirname, '../../../../node_modules/typescript7/bin/tsc');
const order = `const { data } = await call('POST /orders', { body: { name: 'tux', quantity: 3 } });`;

const good = `${order}
  const found = await call('GET /orders/{number}', { path: { number: data.order_number } });
  const quantity: number = found.data.quantity;
  return quantity;`;

const bad = [
  [
    'a string as the order number',
    `await call('GET /orders/{number}', { path: { number: '0' } });`,
    /'string' is not assignable/,
  ],
  [
    'a string as the quantity',
    `await call('POST /orders', { body: { name: 'tux', quantity: '3' } });`,
    /not assignable/,
  ],
  ['an order without a quantity', `await call('POST /orders', { body: { name: 'tux' } });`, /'quantity' is missing/],
  [
    'an order with a price field',
    `await call('POST /orders', { body: { name: 'tux', quantity: 3, price: 1 } });`,
    /'price' does not exist/,
  ],
  ['a field that no response has', `${order} return data.price;`, /'price' does not exist/],
] as const;

/** Compiles each program against a client that is typed from the API document, and returns the compiler's errors. */
async function compilerErrorsOf(programs: readonly string[]): Promise<readonly string[]> {
  const folder = await mkdtemp(join(tmpdir(), 'typed-client-'));
  try {
    const application = await publicApp();
    const { body } = await application.inject('/docs/openapi.json');
    await application.close();
    await writeFile(join(folder, 'api.ts'), `export const api = ${body} as const;`);
    const types = join(import.meta.dirname, 'testing', 'client-of.ts');
    for (const [number, program] of programs.entries()) {
      const lines = [
        `import type { ClientOf } from ${JSON.stringify(types)};`,
        `import type { api } from './api.ts';`,
        'declare const call: ClientOf<typeof api>;',
        `export async function main() { ${program} }`,
      ];
      await writeFile(join(folder, `program-${number}.ts`), lines.join('\n'));
    }
    const compilerOptions = {
      strict: true,
      noEmit: true,
      allowImportingTsExtensions: true,
      module: 'esnext',
      moduleResolution: 'bundler',
      target: 'es2022',
      lib: ['es2022'],
      types: [],
    };
    await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['*.ts'] }));
    const output = await new Promise<string>((resolve) => {
      execFile(
        process.execPath,
        [compiler, '--pretty', 'false', '-p', folder],
        { cwd: folder },
        (_error, text, errors) => resolve(text + errors),
      );
    });
    const complaints = output.split(/^(?=\S)/m);
    return programs.map((_, number) => complaints.filter((text) => text.startsWith(`program-${number}.ts`)).join(''));
  } finally {
    await rm(folder, { recursive: true });
  }
}

describe('a TypeScript client whose types are derived from the OpenAPI document', () => {
  let complaints: readonly string[];
  beforeAll(async () => {
    complaints = await compilerErrorsOf([good, ...bad.map(([, program]) => program)]);
  }, 120_000);

  it('compiles when it looks up an order by the number that POST /orders returned', () => {
    expect(complaints[0]).toBe('');
  });

  it.each(bad.map(([what, , complaint], offset) => ({ what, complaint, number: offset + 1 })))(
    'does not compile when the code uses $what',
    ({ complaint, number }) => {
      expect(complaints[number]).toMatch(complaint);
    },
  );
});
