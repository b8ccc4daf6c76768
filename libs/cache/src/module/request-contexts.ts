import { AsyncLocalStorage } from 'node:async_hooks';

import { Injectable, type OnModuleInit } from '@nestjs/common';
import { ContextIdFactory, ModulesContainer, REQUEST, type DiscoveryService } from '@nestjs/core';

import { inspectProvider } from '../integrations/inspect-provider.js';
import { clsStoreReader } from '../integrations/nestjs-cls.js';
import type { InspectedApplication } from '../serving/inspected-application.js';

type Wrapper = ReturnType<DiscoveryService['getProviders']>[number];
type ContextReader = (request: object) => unknown;

/**
 * Finds the providers through which a handler can pass a value to an outer interceptor: nestjs-cls, an
 * `AsyncLocalStorage`, and the request-scoped dependencies of interceptors.
 */
@Injectable()
export class RequestContexts implements OnModuleInit {
  private readonly readers = new Map<Wrapper, ContextReader>();

  constructor(private readonly modules: ModulesContainer) {}

  onModuleInit(): void {
    const { readers } = this;
    for (const provider of [...this.modules.values()].flatMap(({ providers }) => [...providers.values()])) {
      const reader = inspectProvider(() => storeReaderOf(provider), undefined);
      if (reader !== undefined) readers.set(provider, reader);
    }
    for (const provider of inspectProvider(() => sharedWithInterceptors(this.modules), []))
      readers.set(
        provider,
        (request) => provider.getInstanceByContextId(ContextIdFactory.getByRequest(request)).instance,
      );
  }

  readonly contextsOf: InspectedApplication['contextsOf'] = (request) =>
    [...this.readers].map(([{ name }, read]) => [String(name), inspectProvider(() => read(request), undefined)]);
}

function storeReaderOf({ name, instance }: Wrapper): ContextReader | undefined {
  if (instance instanceof AsyncLocalStorage) return () => instance.getStore() as unknown;
  return clsStoreReader(name, instance);
}

/**
 * Returns the request-scoped providers that interceptors inject, directly or indirectly. Others are left out, because
 * one that only the handler uses, such as a tenant's connection, may change without an effect on the response.
 */
function sharedWithInterceptors(modules: ModulesContainer): readonly Wrapper[] {
  const interceptors = [...modules.values()]
    .flatMap(({ injectables }) => [...injectables.values()])
    .filter(({ subtype }) => subtype === 'interceptor');
  const found = new Set(interceptors.flatMap(requestScopedDependenciesOf));
  // The iterator of a set also visits the members that are added meanwhile.
  for (const provider of found) for (const dependency of requestScopedDependenciesOf(provider)) found.add(dependency);
  // `RequestState` inspects the request itself.
  return [...found].filter(({ token }) => token !== REQUEST);
}

function requestScopedDependenciesOf(wrapper: Wrapper): Wrapper[] {
  const properties = (wrapper.getPropertiesMetadata() ?? []).map((each) => each.wrapper);
  // A missing optional dependency leaves a gap in the list.
  return [...(wrapper.getCtorMetadata() ?? []), ...properties].filter(
    (each) => each?.isDependencyTreeStatic() === false,
  );
}
