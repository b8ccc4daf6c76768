// Jest loads every module again for each test file, and these packages have about 1,500 modules. This file bundles each
// package, unchanged, into a few files for the tests. The bundles are built once per installation.
const { createHash } = require('node:crypto');
const { existsSync, readFileSync, renameSync, rmSync } = require('node:fs');
const { join } = require('node:path');

/** Every import path of each package. A path that is missing here would load a second copy of the package's classes. */
const packages = {
  mjs: [
    [
      '@nestjs/common',
      '@nestjs/common/internal',
      '@nestjs/common/constants.js',
      '@nestjs/common/pipes/validation.pipe.js',
      '@nestjs/common/utils/load-package.util.js',
    ],
    [
      '@nestjs/core',
      '@nestjs/core/internal',
      '@nestjs/core/helpers/execution-context-host.js',
      '@nestjs/core/injector/constants.js',
      '@nestjs/core/injector/injector.js',
      '@nestjs/core/router/legacy-route-converter.js',
      '@nestjs/core/router/route-path-factory.js',
    ],
    ['@nestjs/microservices', '@nestjs/microservices/microservices-module.js'],
    ['@nestjs/swagger'],
  ],
  cjs: [
    ['class-transformer'],
    ['class-validator'],
    ['express'],
    ['fastify', 'fastify/lib/reply.js', 'fastify/lib/symbols.js'],
    ['prom-client'],
    ['rxjs', 'rxjs/operators'],
    ['undici/index.js'],
  ],
};
/** The packages that stay out of the bundles, because they have shared state or are rarely loaded. */
const leftAlone = /^(@nestjs\/|@opentelemetry\/|reflect-metadata$|pino$|uid$)/;

const root = join(__dirname, '../../..');
const version = createHash('sha256')
  .update(readFileSync(join(root, 'node_modules/.package-lock.json')))
  .update(readFileSync(__filename));
const folder = join(root, 'node_modules/.cache/test-packages', version.digest('hex').slice(0, 16));

/** Jest's `globalSetup`. */
module.exports = async function bundlePackages() {
  if (existsSync(folder)) return;
  const { build } = await import('rolldown');
  const draft = `${folder}-${process.pid}`;
  const bundled = Object.values(packages).flat(2);
  const isExternal = (name, importer, { kind }) =>
    importer !== undefined && (kind === 'dynamic-import' || bundled.includes(name) || leftAlone.test(name));
  for (const [extension, entries] of Object.entries(packages)) {
    for (const paths of entries) {
      await build({
        input: Object.fromEntries(paths.map((path) => [path, require.resolve(path)])),
        platform: 'node',
        tsconfig: false,
        logLevel: 'silent',
        plugins: [
          {
            name: 'externals',
            resolveId: { filter: { id: /^[@\w]/ }, handler: (...asked) => (isExternal(...asked) ? false : null) },
          },
        ],
        output: {
          dir: draft,
          format: extension === 'mjs' ? 'esm' : 'cjs',
          entryFileNames: `[name].${extension}`,
          chunkFileNames: `[name]-[hash].${extension}`,
          strict: true,
          dynamicImportInCjs: false,
          keepNames: true,
          comments: false,
        },
      });
    }
  }
  try {
    renameSync(draft, folder);
  } catch (error) {
    // The test run of another project may have created the folder first.
    if (!existsSync(folder)) throw error;
    rmSync(draft, { recursive: true });
  }
};

module.exports.moduleNameMapper = Object.fromEntries(
  Object.entries(packages).map(([extension, entries]) => [
    `^(${entries.flat().join('|')})$`,
    join(folder, `$1.${extension}`),
  ]),
);
