import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Injectable,
  Module,
  Scope,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
  type Type,
} from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';

import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';

class Passing {
  intercept(_: ExecutionContext, next: CallHandler) {
    return next.handle();
  }
}
class Audit extends Passing {}
class OnController extends Passing {}
class OnHandler extends Passing {}
class I18nLanguageInterceptor extends Passing {}
@Injectable({ scope: Scope.REQUEST })
class PerRequest extends Passing {}
class OwnSubclass extends CacheInterceptor {}

const wrapping: MethodDecorator = (_target, _name, descriptor: PropertyDescriptor) => {
  const method = descriptor.value;
  descriptor.value = () => method();
};

@Controller()
@UseInterceptors(OnController)
class Toys {
  @Get('a') @Cached({ public: true }) @UseInterceptors(OnHandler, CacheInterceptor) list() {}
  @Get('b') @Cached({ public: true }) find() {}
}

@Controller()
class Plain {
  @Get('c') @Cached({ public: true }) list() {}
}

@Controller()
@UseInterceptors(OnController)
class Unaffected {
  @Get('d') @Cached() shared() {}
  @Get('e') @Cached({ scope: 'private', user: () => 'ann' }) own() {}
  @Get('f') @wrapping @Cached({ public: true }) async wrapped() {}
  @Get('g') uncached() {}
}

@Controller()
@UseInterceptors(CacheInterceptor, OnController)
class Explicit {
  @Get('h') @Cached({ public: true }) list() {}
}

const globally = (...types: Type[]) => types.map((useClass) => ({ provide: APP_INTERCEPTOR, useClass }));

describe.each(adapters)('the warning about the interceptors that hits of public routes skip, on %s', (_, adapter) => {
  const start = routeApplication(adapter);

  it.each([CacheInterceptor, OwnSubclass])('names them in order for each route behind a global %p', async (cache) => {
    const { warnings } = await start({ controllers: [Toys], providers: globally(Passing, PerRequest, cache, Audit) });

    expect(warnings).toEqual([
      expect.stringContaining(
        'Hits of Toys.list skip Audit, PerRequest, OnController, OnHandler. Hits of Toys.find skip Audit, PerRequest, OnController.',
      ),
    ]);
  });

  it('covers useGlobalInterceptors', async () => {
    const { warnings } = await start({ controllers: [Plain], providers: globally(Passing) }, (app) =>
      app.useGlobalInterceptors(app.get(CacheInterceptor), new Audit()),
    );

    expect(warnings).toEqual([expect.stringContaining('Hits of Plain.list skip Audit.')]);
  });

  it.each([
    ['a value', { useValue: { intercept: Passing.prototype.intercept } }],
    ['a factory', { useFactory: () => ({ intercept: Passing.prototype.intercept }) }],
    ['a request-scoped factory', { useFactory: () => new Passing(), scope: Scope.REQUEST }],
  ])('names the module of an interceptor without a name, from %s', async (_, provider) => {
    @Module({ providers: [{ provide: APP_INTERCEPTOR, ...provider }] })
    class ContextModule {}

    const { warnings } = await start({
      imports: [ContextModule],
      controllers: [Plain],
      providers: globally(CacheInterceptor),
    });

    expect(warnings).toEqual([expect.stringContaining('skip an unnamed interceptor of ContextModule.')]);
  });

  it('mentions an interceptor that has neither a name nor a module', async () => {
    const { warnings } = await start({ controllers: [Plain], providers: globally(CacheInterceptor) }, (app) =>
      app.useGlobalInterceptors({ intercept: Passing.prototype.intercept }),
    );

    expect(warnings).toEqual([expect.stringContaining('Hits of Plain.list skip an unnamed interceptor.')]);
  });

  it.each<[string, Type, Type[]]>([
    ['the cache comes last', Plain, [Audit, CacheInterceptor]],
    ['the cache runs the only later interceptor itself', Plain, [CacheInterceptor, I18nLanguageInterceptor]],
    ['the routes are wrapped or not public', Unaffected, [CacheInterceptor, Audit]],
    ['the binding is not global', Explicit, [Audit]],
  ])('is absent if %s', async (_, controller, globals) => {
    const { warnings } = await start({ controllers: [controller], providers: globally(...globals) });

    expect(warnings).toEqual([]);
  });
});
