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

const onFirstUse = (name: string): string => `module.exports = () => (...schemas) => require('${name}')()(...schemas);`;

/** Code that takes the place of a module. A whole package that such code requires stays in `node_modules`. */
const substitutes: ReadonlyMap<string, string> = new Map([
  // Fastify loads these at once, and uses them for routes with a schema, of which the store has none.
  ['@fastify/ajv-compiler', onFirstUse('@fastify/ajv-compiler')],
  ['@fastify/fast-json-stringify-compiler', onFirstUse('@fastify/fast-json-stringify-compiler')],
  // Every application loads these wherever they are installed, and they would bring a second NestJS.
  ['@nestjs/microservices', 'export {};'],
  ['@nestjs/microservices/microservices-module.js', 'export {};'],
  ['@nestjs/websockets/socket-module.js', 'export {};'],
  // Without fetch, WebSocket, caches and mocks. The build fails on an import of what is not listed here.
  [
    'undici/index.js',
    `import api from 'undici/lib/api/index.js';
    import Dispatcher from 'undici/lib/dispatcher/dispatcher.js';
    Object.assign(Dispatcher.prototype, api);
    export { default as Agent } from 'undici/lib/dispatcher/agent.js';
    export { default as Client } from 'undici/lib/dispatcher/client.js';
    export { default as Pool } from 'undici/lib/dispatcher/pool.js';
    export { default as buildConnector } from 'undici/lib/core/connect.js';
    import { getGlobalDispatcher } from 'undici/lib/global.js';
    export { getGlobalDispatcher };
    export function request(url, { dispatcher = getGlobalDispatcher(), ...options } = {}) {
      const { origin, pathname, search } = new URL(url);
      return dispatcher.request({ method: 'GET', ...options, origin, path: pathname + search });
    }`,
  ],
]);
const substituted = '\0substitute:';

/** Keeps the parts of other people's packages that the store does not use out of a bundle. */
export function leanPackages(): Plugin {
  return {
    name: 'lean-packages',
    resolveId: {
      filter: { id: /^[^./\0]/ },
      async handler(name, importer = '', { kind }) {
        if (importer.startsWith(substituted)) return kind === 'require-call' ? false : this.resolve(name);
        if (substitutes.has(name)) return substituted + name;
        // What NestJS imports on demand are its optional packages.
        const isOptional = kind === 'dynamic-import' && importer.includes('/node_modules/@nestjs/');
        if (isOptional || unusedByFastify.has(name)) return false;
        const found = await this.resolve(name, importer, { kind });
        const build = moduleBuilds.find(([commonJs]) => found?.id.includes(commonJs));
        if (found === null || build === undefined) return found;
        return { id: found.id.replace(build[0], build[1]), moduleSideEffects: false };
      },
    },
    load: {
      filter: { id: new RegExp(`^${substituted}`) },
      handler: (id) => substitutes.get(id.slice(substituted.length)),
    },
    transform: {
      filter: { id: withoutSideEffects },
      handler: (code) => ({ code: withLazyDateFormat(code), map: null, moduleSideEffects: false }),
    },
  };
}

/** NestJS's console logger, which no service uses, makes a date format when it is loaded, and so pages the locales in. */
function withLazyDateFormat(code: string): string {
  return code.replace(
    /^const dateTimeFormatter = (new Intl\.DateTimeFormat\([^)]*\));/m,
    'const dateTimeFormatter = { format: (time) => $1.format(time) };',
  );
}
