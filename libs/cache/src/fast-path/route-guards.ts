import type { CanActivate } from '@nestjs/common';
import { GUARDS_METADATA } from '@nestjs/common/constants.js';
import type { ApplicationConfig, DiscoveryService } from '@nestjs/core';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { isObservable, lastValueFrom } from 'rxjs';

export type ControllerWrapper = ReturnType<DiscoveryService['getControllers']>[number];

/** Returns the guards or interceptors that decorators have bound to a class or a handler. */
export function bound<T>(
  metadata: string,
  target: object,
): readonly (T | (abstract new (...injected: never[]) => T))[] {
  return (
    (Reflect.getMetadata(metadata, target) as (T | (abstract new (...injected: never[]) => T))[] | undefined) ?? []
  );
}

/**
 * Returns a route's guards in the order in which Nest runs them: global guards, then the controller's, then the
 * handler's. Returns undefined if the controller or one of the guards is instantiated for each request.
 */
export function guardsOf(
  wrapper: ControllerWrapper,
  route: { readonly controller: object; readonly handler: object; readonly application: ApplicationConfig },
): readonly CanActivate[] | undefined {
  const { controller, handler, application } = route;
  if (!wrapper.isDependencyTreeStatic() || application.getGlobalRequestGuards().length > 0) return undefined;
  const guards: CanActivate[] = [...application.getGlobalGuards()];
  for (const guard of [
    ...bound<CanActivate>(GUARDS_METADATA, controller),
    ...bound<CanActivate>(GUARDS_METADATA, handler),
  ]) {
    const made = typeof guard === 'function' ? instanceIn(wrapper, guard) : guard;
    if (made === undefined) return undefined;
    guards.push(made);
  }
  return guards;
}

/**
 * Returns the guard instance that Nest created for the controller's module, or undefined if the guard is request-scoped
 * or transient.
 */
function instanceIn({ host }: ControllerWrapper, guard: abstract new (...injected: never[]) => CanActivate) {
  const made = host?.injectables.get(guard as never);
  if (made === undefined || !made.isDependencyTreeStatic() || made.isTransient) return undefined;
  return made.instance as CanActivate | undefined;
}

export interface GuardedRoute {
  readonly guards: readonly CanActivate[];
  readonly controller: object;
  readonly handler: object;
}

/**
 * Runs the guards as Nest does, and returns whether all of them allow the request. The result is synchronous if all
 * guards are.
 */
export function admit(
  { guards, controller, handler }: GuardedRoute,
  { request, reply }: { readonly request: object; readonly reply: object },
): boolean | Promise<boolean> {
  const context = new ExecutionContextHost([request, reply, undefined], controller as never, handler as never);
  context.setType('http');
  for (const [offset, guard] of guards.entries()) {
    let verdict: ReturnType<CanActivate['canActivate']>;
    try {
      verdict = guard.canActivate(context);
    } catch {
      // Leave the request to Nest, which runs the guard again and passes its error to the exception filters.
      return false;
    }
    if (typeof verdict !== 'boolean') return admitAsync(verdict, guards.slice(offset + 1), context);
    if (!verdict) return false;
  }
  return true;
}

async function admitAsync(
  first: ReturnType<CanActivate['canActivate']>,
  others: readonly CanActivate[],
  context: ExecutionContextHost,
): Promise<boolean> {
  if (!(await settled(first))) return false;
  for (const guard of others) if (!(await settled(guard.canActivate(context)))) return false;
  return true;
}

async function settled(verdict: ReturnType<CanActivate['canActivate']>): Promise<boolean> {
  const value: unknown = await verdict;
  return Boolean(isObservable(value) ? await lastValueFrom(value) : value);
}
