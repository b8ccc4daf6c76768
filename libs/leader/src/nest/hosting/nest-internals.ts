import { Controller, Get } from '@nestjs/common';
import { HOST_METADATA, METHOD_METADATA, PATH_METADATA, VERSION_METADATA } from '@nestjs/common/constants.js';
import type { DiscoveryService } from '@nestjs/core';
import { STATIC_CONTEXT } from '@nestjs/core/injector/constants.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';

interface ModuleInternals {
  readonly container?: { readonly contextOptions?: { readonly instrument?: { readonly instanceDecorator?: unknown } } };
}

/**
 * Checks the private Nest APIs whose absence would otherwise go unnoticed: no job or hook would be found, or
 * `@ForwardToLeader` would match no route. See docs/internals/protocols.md#private-apis-of-dependencies.
 *
 * @param token - The token of a singleton that has been constructed. Its instance would not identify it, because Nest's
 * `instrument` option can replace each instance with a proxy.
 * @throws `InvalidOptionsError` if one of the APIs is missing.
 */
export function requireNestInternals(discovery: DiscoveryService, token: object): void {
  const wrapper = discovery.getProviders().find((each) => each.token === token);
  const isFound =
    wrapper?.isDependencyTreeStatic?.() === true &&
    wrapper.getInstanceByContextId?.(STATIC_CONTEXT)?.isResolved === true;
  const missing = [
    ...(isFound ? [] : ['the state of its providers']),
    ...(readsRoutes() ? [] : ['its route metadata']),
  ];
  if (missing.length > 0) throw missingNestInternals(missing);
}

/** Whether the application was created with the `instrument` option, which only Nest's private container records. */
export function isInstrumented(discovery: DiscoveryService): boolean {
  const module = discovery.getProviders()[0]?.host as unknown as ModuleInternals | undefined;
  return module?.container?.contextOptions?.instrument?.instanceDecorator !== undefined;
}

export function missingNestInternals(missing: readonly string[]): InvalidOptionsError {
  return new InvalidOptionsError('LeaderModule', [
    `this version of Nest does not expose ${missing.join(' and ')} as expected. No group was started. Upgrade @quorumkit/leader, or return to the previous version of Nest`,
  ]);
}

function readsRoutes(): boolean {
  const controller = class {};
  const handler = (): void => undefined;
  Controller({ path: 'path', host: 'host', version: '1' })(controller);
  Get('path')(controller.prototype, 'handler', { value: handler });
  const has = (target: object) => (metadata: string) => Reflect.getMetadata(metadata, target) !== undefined;
  return (
    [PATH_METADATA, HOST_METADATA, VERSION_METADATA].every(has(controller)) &&
    [PATH_METADATA, METHOD_METADATA].every(has(handler))
  );
}
