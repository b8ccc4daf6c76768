import type { Plugin } from 'rolldown';

/** For Node.js these packages name their CommonJS build, of which nothing can be left out. */
const moduleBuilds = [
  ['/rxjs/dist/cjs/', '/rxjs/dist/esm/'],
  ['/class-validator/cjs/', '/class-validator/esm2015/'],
  ['/class-transformer/cjs/', '/class-transformer/esm2015/'],
] as const;

/** Loading a module of these only defines what it exports, which their `package.json` does not say. */
const withoutSideEffects = /\/node_modules\/(@nestjs\/(common|core|swagger|schedule)|validator|cron|js-yaml)\//;

/** What Fastify requires once its logger is on, or a request is injected. The store does neither. */
const unusedByFastify = new Set(['light-my-request', 'pino']);

/** Fastify loads these at once, and uses them for routes with a schema, of which the store has none. */
const schemaCompilers = new Set(['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler']);
const deferred = '\0deferred:';

/** Keeps the parts of other people's packages that the store does not use out of a bundle. */
export function leanPackages(): Plugin {
  return {
    name: 'lean-packages',
    resolveId: {
      filter: { id: /^[^./\0]/ },
      async handler(name, importer, { kind }) {
        // What NestJS imports on demand are its optional packages. They stay in `node_modules`, if they are there.
        const isOptional = kind === 'dynamic-import' && importer?.includes('/node_modules/@nestjs/') === true;
        if (isOptional || unusedByFastify.has(name) || importer?.startsWith(deferred))
          return { id: name, external: true };
        if (schemaCompilers.has(name)) return deferred + name;
        const found = await this.resolve(name, importer, { kind });
        const build = moduleBuilds.find(([commonJs]) => found?.id.includes(commonJs));
        if (found === null || build === undefined) return found;
        return { id: found.id.replace(build[0], build[1]), moduleSideEffects: false };
      },
    },
    load: {
      filter: { id: new RegExp(`^${deferred}`) },
      handler: (id) => `module.exports = () => (...schemas) => require('${id.slice(deferred.length)}')()(...schemas);`,
    },
    transform: { filter: { id: withoutSideEffects }, handler: () => ({ moduleSideEffects: false }) },
  };
}
