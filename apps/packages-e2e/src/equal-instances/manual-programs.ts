import { replaceOnce } from '../fresh-application.js';
import { exampleIn } from '../readme-programs.js';

const page = 'docs/cache/instances.md';

export const instancesProgram = exampleIn(page, 'instances');
export const trigger = exampleIn(page, 'trigger');

/**
 * Returns the manual's program with all three ways to invalidate after a write from outside the application: a listener
 * for a database trigger, a DELETE request to `INTERNAL_PORT`, and a script that runs if `PRICE` is set. Its TTL is
 * longer than any test, and its write timeout is longer than any stall.
 */
export function programWithOutsideWrites(): string {
  const edits = [
    ['controllers: [ToysController],', 'controllers: [ToysController], providers: [DatabaseChanges],'],
    [
      'forRoot({ instances: acrossInstances() })',
      'forRoot({ ttlMs: 86_400_000, instances: acrossInstances({ waitMs: 600_000 }) })',
    ],
    ['const app = await', `${command}\nconst app = await`],
  ] as const;
  const program = edits.reduce((text, [found, edited]) => replaceOnce(text, found, edited), instancesProgram);
  return [exampleIn(page, 'database-changes'), program, internalListener].join('\n');
}

/** Generates a module for the `transactions` fixture, with the manual's example for each database client. */
export function linesOfTheManual(): string {
  const lines = exampleIn('docs/cache/usage.md', 'transactions').trim().split('\n');
  const functions = lines.map(
    (line) => `${line.split('// ').at(-1)}: async (cache, key, name, price) => { ${line}\n},`,
  );
  return `
    import type { CoherentCache } from '@quorumkit/cache';
    import { eq } from 'drizzle-orm';
    import { dataSource, db, prisma, Toy, toys } from './clients.js';
    type Line = (cache: CoherentCache, key: string, name: string, price: number) => Promise<void>;
    export const linesOfTheManual: Record<string, Line> = { ${functions.join('\n')} };`;
}

const command = `
  if (process.env.PRICE !== undefined) {
    const context = await NestFactory.createApplicationContext(AppModule);
    await context.get(CoherentCache).mutate('toys/tux', () => pool.query('update toys set price = $1', [process.env.PRICE]));
    await new Promise((written) => process.stdout.write('the price is changed', written));
    process.exit();
  }`;

const internalListener = `
  import { CacheInvalidationModule } from '@quorumkit/cache';
  if (process.env.INTERNAL_PORT !== undefined) {
    const internal = await NestFactory.create(CacheInvalidationModule.forRoot({ cache: app.get(CoherentCache), auth: 'none' }));
    await internal.listen(process.env.INTERNAL_PORT, '127.0.0.1');
  }`;
