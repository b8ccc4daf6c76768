import { installInto } from './fresh-application.js';
import { run } from './run.js';

const packages = [
  ...['common', 'core', 'platform-express', 'platform-fastify'].map((name) => `@nestjs/${name}@12`),
  ...['reflect-metadata@0.2', 'rxjs@7', '@types/node@26', 'pg@8', '@types/pg@8', 'dataloader@2'],
  ...['typeorm@1', 'drizzle-orm@0.45', 'prisma@7', '@prisma/client@7', '@prisma/adapter-pg@7'],
  // MikroORM requires one version for all its packages.
  ...['@mikro-orm/core@6.6.17', '@mikro-orm/postgresql@6.6.17'],
];

/** Installs NestJS 12 and ORMs once, for the applications in the subfolders of `folder`. */
export async function installOrms(folder: string, libraries: readonly string[]): Promise<void> {
  // Prisma's scripts download an engine for migrations, which its client does not need.
  await installInto(folder, { type: 'module' }, ['--ignore-scripts', ...packages, ...libraries]);
}

export async function generatePrismaClient(application: string): Promise<void> {
  const offline = ['CHECKPOINT_DISABLE=1', `PRISMA_SCHEMA_ENGINE_BINARY=${process.execPath}`];
  await run(application, 'env', ...offline, 'npx', 'prisma', 'generate', '--schema', 'src/schema.prisma');
}
