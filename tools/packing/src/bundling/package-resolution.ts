import type { Plugin } from 'rolldown';

/**
 * Pairs of a package's CommonJS folder, which Node.js loads, and its ES module folder. The bundler uses the ES modules,
 * because it can drop unused code from them.
 */
const moduleBuilds = [
  ['/rxjs/dist/cjs/', '/rxjs/dist/esm/'],
  ['/class-validator/cjs/', '/class-validator/esm2015/'],
  ['/class-transformer/cjs/', '/class-transformer/esm2015/'],
] as const;

/** Loading a module of these packages only defines its exports, although their `package.json` does not say so. */
export const withoutSideEffects = /\/node_modules\/(@nestjs\/(common|core|swagger|schedule)|validator|cron|js-yaml)\//;

/** Fastify requires these only when its own logger is on or a request is injected. They stay in `node_modules`. */
const loadedOnDemand = new Set(['light-my-request', 'pino']);

/** `ValidationPipe` imports these on demand. A second copy outside the bundle would not know the DTOs' decorators. */
const sharedWithNest = new Set(['class-validator', 'class-transformer']);

const absent = '\0absent:';

/**
 * Decides which third-party modules a bundle contains. It changes none of their code.
 *
 * @param dependencies the packages that the project declares
 */
export function packageResolution(dependencies: ReadonlySet<string>): Plugin {
  return {
    name: 'package-resolution',
    resolveId: {
      filter: { id: /^[^./\0]/ },
      async handler(name, importer = '', { kind }) {
        if (loadedOnDemand.has(name)) return false;
        const isOptionalForNest = kind === 'dynamic-import' && importer.includes('/node_modules/@nestjs/');
        if (isOptionalForNest && !sharedWithNest.has(name) && !dependencies.has(packageOf(name)))
          // Nest looks for packages such as @nestjs/microservices at every start. Loaded from `node_modules`, where
          // another project may have installed them, they would bring a second copy of Nest.
          return name.startsWith('@nestjs/') ? absent + name : false;
        const found = await this.resolve(name, importer, { kind });
        const build = moduleBuilds.find(([commonJs]) => found?.id.includes(commonJs));
        if (found === null || build === undefined) return found;
        return { id: found.id.replace(build[0], build[1]), moduleSideEffects: false };
      },
    },
    load: {
      filter: { id: new RegExp(`^${absent}`) },
      handler: (id) =>
        `throw new Error(${JSON.stringify(`${id.slice(absent.length)} is not a dependency of this project.`)});`,
    },
  };
}

function packageOf(name: string): string {
  return name.split('/', name.startsWith('@') ? 2 : 1).join('/');
}
