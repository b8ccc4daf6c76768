import {
  applyDecorators,
  Controller,
  ForbiddenException,
  Get,
  Headers,
  Inject,
  Param,
  Post,
  Req,
  UseGuards,
  UseInterceptors,
  UsePipes,
  type DynamicModule,
  type ExecutionContext,
  type Type,
} from '@nestjs/common';
import { createCache, type Cache } from 'cache-manager';
import { map } from 'rxjs';

import { coherentCacheManagerOptions } from '../../src/cache-manager/index.js';
import { Cached, CacheInterceptor, CoherentCache, versioned, type CachedRequest } from '../../src/index.js';
import { send } from './http.js';
import type { Data } from './modes.js';
import { isNested, routeOf, servicesOf, type Path, type Reader, type Route, type Service } from './readers.js';
import { rowOf, type Value } from './row.js';
import { writes, type Target, type Write } from './writes.js';

/** The URL without the ID. It is also the collection of a route without `key`. */
export function prefixOf({ collection, paths }: Reader, offset: number): string {
  return offset === 0 && !isNested(paths[0] as Path) ? collection : `${collection}-path${offset}`;
}

export class Toys {
  private bridge: Cache | undefined;

  constructor(
    private readonly cache: CoherentCache,
    private readonly data: Data,
    private readonly invalidationPort: number,
  ) {}

  async read([service, ...inner]: readonly Service[], id: string): Promise<Value> {
    if (service === undefined) return this.query(id);
    const key = `${rowOf(id).reader.collection}${inner.length > 0 ? '-outer' : ''}/${id}`;
    const load = () => this.load(inner, id);
    if (service === 'wrap') return this.cache.wrap(key, load);
    const manager = (this.bridge ??= createCache(coherentCacheManagerOptions(this.cache)));
    if (service === "cache-manager's wrap") return withoutVersion(await manager.wrap(key, load));
    const cached = await manager.get<Value>(key);
    if (cached) return cached;
    const loaded = await load();
    await manager.set(key, loaded);
    return withoutVersion(loaded);
  }

  async load(inner: readonly Service[], id: string, own: Partial<Value> = {}) {
    const version = this.data.version?.();
    rowOf(id).loads += 1;
    const value = { ...(await this.read(inner, id)), ...own };
    if (inner.length > 0) await rowOf(id).pass('inner read');
    return version === undefined ? value : versioned(value, version);
  }

  async write(write: Write, target: Target, id: string): Promise<void> {
    const { collection } = rowOf(id).reader;
    const key = `${collection}/${target === 'key' ? id : ''}`;
    await writes[write]({
      cache: this.cache,
      key,
      update: () => this.data.update(rowOf(id), key),
      sendDelete: () => send({ port: this.invalidationPort, method: 'DELETE', path: `/cache/${key}` }),
    });
  }

  private async query(id: string): Promise<Value> {
    const revision = await this.data.read(rowOf(id));
    await rowOf(id).pass('query');
    return { revision, id, producer: 'service' };
  }
}

const withoutVersion = (loaded: Value | { value: Value }): Value => ('value' in loaded ? loaded.value : loaded);
const idOf = (context: ExecutionContext): string => context.switchToHttp().getRequest().params.id;
const callerOf = ({ headers }: Pick<CachedRequest, 'headers'>): string => String(headers['x-caller'] ?? 'guest');

function checkPermission(id: string): true {
  rowOf(id).checks += 1;
  if (rowOf(id).isForbidden) throw new ForbiddenException();
  return true;
}

function Checked(check: NonNullable<Route['check']>): MethodDecorator {
  if (check === 'guard') return UseGuards({ canActivate: (context) => checkPermission(idOf(context)) });
  if (check === 'interceptor')
    return UseInterceptors({
      intercept: (context, next) => {
        checkPermission(idOf(context));
        const caller = callerOf(context.switchToHttp().getRequest());
        return next.handle().pipe(map((value: Value) => Object.assign(value, { caller })));
      },
    });
  if (check === 'pipe')
    return UsePipes({ transform: (value: string, { type }) => (type === 'param' && checkPermission(value), value) });
  return (_target, _name, descriptor: PropertyDescriptor) => {
    const method = descriptor.value;
    descriptor.value = async function (id: string, caller?: string, language?: string) {
      checkPermission(id);
      return method.call(
        this,
        id,
        check === 'changes arguments' ? (caller ?? 'guest').toUpperCase() : caller,
        language,
      );
    };
    if (check === 'drops metadata') return;
    for (const key of Reflect.getOwnMetadataKeys(method))
      Reflect.defineMetadata(key, Reflect.getOwnMetadata(key, method), descriptor.value);
  };
}

/** Returns the decorators of the path's handler, from the bottom up. */
function decoratorsOf({ collection, reusesKey }: Reader, path: Path): MethodDecorator[] {
  const route = routeOf(path);
  if (route === undefined) return [];
  const own = isNested(path) && !reusesKey ? `${collection}-route` : collection;
  const cached = Cached({
    ...(route.hasKey && { key: ({ id }) => `${own}/${id}` }),
    ...(route.ignoresUrl && { ignoreHeaders: ['*'] }),
    ...(route.callerIn === 'user' && { scope: 'private', user: callerOf }),
    ...(route.callerIn === 'inputs' && { inputs: callerOf }),
    ...(route.callerIn === 'header' ? { inputs: () => [] } : route.callerIn && { ignoreHeaders: ['x-caller'] }),
  });
  const bound = UseInterceptors(CacheInterceptor);
  const checks = route.check ? [Checked(route.check)] : [];
  // Interceptors run in the order in which they are bound, and a wrapper may drop the metadata below it.
  return [cached as MethodDecorator, ...(route.check === 'interceptor' ? [bound, ...checks] : [...checks, bound])];
}

/** Gives the method the caller's name, the request that has it, or nothing. */
function Caller({ callerIn = 'argument' }: Route = {}): ParameterDecorator {
  if (callerIn === 'interceptor') return () => undefined;
  return callerIn === 'argument' ? Headers('x-caller') : Req();
}

function controllerOf(reader: Reader, path: Path, offset: number): Type {
  @Controller(prefixOf(reader, offset))
  class Reads {
    constructor(@Inject(Toys) private readonly toys: Toys) {}

    @Get(':id')
    @applyDecorators(...decoratorsOf(reader, path))
    async read(
      @Param('id') id: string,
      @Caller(routeOf(path)) given: string | CachedRequest = 'guest',
      @Headers('accept-language') language?: string,
    ) {
      if (path[0] === 'a request') return this.toys.read(servicesOf(path), id);
      const caller = typeof given === 'string' ? given : callerOf(given);
      const own = routeOf(path) && { producer: offset, caller: caller.toLowerCase(), language };
      return this.toys.load(servicesOf(path), id, own);
    }
  }
  return Object.defineProperty(Reads, 'name', { value: prefixOf(reader, offset) });
}

@Controller('writes')
class Writes {
  constructor(@Inject(Toys) private readonly toys: Toys) {}

  @Post(':write/:target/:id')
  write(@Param() { write, target, id }: { write: Write; target: Target; id: string }) {
    return this.toys.write(write, target, id);
  }
}

export function shopModule(
  readers: readonly Reader[],
  data: Data,
  { imports, invalidationPort }: { readonly imports: DynamicModule[]; readonly invalidationPort: number },
): DynamicModule {
  const useFactory = (cache: CoherentCache) => new Toys(cache, data, invalidationPort);
  return {
    module: class Shop {},
    imports,
    providers: [{ provide: Toys, inject: [CoherentCache], useFactory }],
    controllers: [
      Writes,
      ...readers.flatMap((reader) => reader.paths.map((path, at) => controllerOf(reader, path, at))),
    ],
  };
}
