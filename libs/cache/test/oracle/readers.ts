/** The ways in which a service reads through the cache. Its values are the same for all callers. */
const services = ['wrap', 'cache-aside', "cache-manager's wrap"] as const;
export type Service = (typeof services)[number];

/** A route with `@Cached`. Its responses depend on the caller and the language. */
export interface Route {
  readonly hasKey?: true;
  readonly ignoresUrl?: true;
  /** What checks the caller's permission: a guard, a later interceptor, a pipe, or a decorator above `@Cached`. */
  readonly check?: 'guard' | 'interceptor' | 'pipe' | 'copies metadata' | 'drops metadata' | 'changes arguments';
  /** The only thing that distinguishes the callers. By default, both a header in the key and an argument do. */
  readonly callerIn?: 'header' | 'argument' | 'user' | 'inputs' | 'interceptor';
}

// A synchronous method is not listed, because it can neither query PostgreSQL nor overlap with a write.
export const routes = {
  'a route': {},
  'a route with key': { hasKey: true },
  'a route whose key replaces the URL': { hasKey: true, ignoresUrl: true },
  'a private route with key': { hasKey: true, callerIn: 'user' },
  'a guarded route with key': { hasKey: true, check: 'guard' },
  'a wrapped route': { check: 'copies metadata' },
  'a wrapped route with key': { hasKey: true, check: 'copies metadata' },
  'a route whose wrapper drops metadata': { check: 'drops metadata' },
  'a route whose wrapper changes arguments': { check: 'changes arguments', callerIn: 'argument' },
  'a route with a later interceptor': { check: 'interceptor', callerIn: 'interceptor' },
  'a route with a pipe': { check: 'pipe' },
  'a route that reads a header': { callerIn: 'header' },
  'a route with an argument from an ignored header': { callerIn: 'argument' },
  'a route with inputs': { callerIn: 'inputs' },
} satisfies Record<string, Route>;

type Entrance = keyof typeof routes | 'a request' | 'a job';

/** The layers through which a read passes, outermost first. Writes name only the key of the innermost one. */
export type Path = readonly [Entrance, ...Service[]];

/** One path, or several that use the same key. */
export interface Reader {
  readonly name: string;
  /** The collection of the written key, and the name of the table. Readers run concurrently, so each has its own. */
  readonly collection: string;
  readonly paths: readonly Path[];
  /** Whether the route has the same key as the service that it calls. */
  readonly reusesKey: boolean;
}

export const routeOf = ([entrance]: Path): Route | undefined => (routes as Record<string, Route>)[entrance];
export const servicesOf = ([, ...layers]: Path): Service[] => layers;
export const usesBridge = (path: Path): boolean => servicesOf(path).some((it) => it !== 'wrap');
export const isNested = (path: Path): boolean => path.length > (routeOf(path) === undefined ? 2 : 1);

// The bridge is never an outer layer: the cache does not see the load of a value that is given to `set`.
const outerLayers: Path[] = [
  ['a request'],
  ['a job'],
  ['a route'],
  ['a route with key'],
  ['a wrapped route'],
  ['a request', 'wrap'],
  ['a route', 'wrap'],
];

const alone: Path[] = [
  ...Object.keys(routes).map((route): Path => [route as Entrance]),
  ...outerLayers.flatMap((outer) => services.map((service): Path => [...outer, service])),
];

// prettier-ignore
const withOneKey: Path[][] = [
  [['a route with key'], ['a route with key']],
  [['a route whose key replaces the URL'], ['a route whose key replaces the URL']],
  [['a route with key'], ['a request', 'wrap']],
  [['a route with key'], ['a request', 'cache-aside']],
  [['a route with key'], ['a request', "cache-manager's wrap"]],
  [['a route with key'], ['a job', 'cache-aside']],
  [['a route with key'], ['a request', 'wrap', 'cache-aside']],
  [['a route'], ['a request', 'cache-aside']],
  [['a private route with key'], ['a request', 'cache-aside']],
  [['a guarded route with key'], ['a request', 'cache-aside']],
  [['a wrapped route with key'], ['a request', 'cache-aside']],
  [['a request', 'wrap'], ['a request', 'cache-aside']],
];

export const describePath = (path: Path): string => [...path].reverse().join(' in ');

export const readers: readonly Reader[] = [
  ...[...alone.map((path) => [path]), ...withOneKey].map((paths) => ({ paths, reusesKey: false })),
  ...services.map((service) => ({ paths: [['a route with key', service] as const], reusesKey: true })),
].map(({ paths, reusesKey }, offset) => ({
  name: paths.map(describePath).join(' and ') + (reusesKey || paths.length > 1 ? ', under one key' : ''),
  collection: `toys${offset}`,
  paths,
  reusesKey,
}));
