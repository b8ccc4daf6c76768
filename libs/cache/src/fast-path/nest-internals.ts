import { Header, HttpCode, Redirect, Render, UseGuards, UseInterceptors } from '@nestjs/common';
import {
  GUARDS_METADATA,
  HEADERS_METADATA,
  HTTP_CODE_METADATA,
  INTERCEPTORS_METADATA,
  REDIRECT_METADATA,
  RENDER_METADATA,
} from '@nestjs/common/constants.js';
import type { ApplicationConfig } from '@nestjs/core';

import type { ControllerWrapper } from './route-guards.js';

const globalSteps = [
  'getGlobalGuards',
  'getGlobalRequestGuards',
  'getGlobalInterceptors',
  'getGlobalRequestInterceptors',
] as const;

/**
 * Returns the name of a private Nest API that `RouteSurvey` needs and this version of Nest lacks, if any. Without this
 * check, a guard that Nest stores elsewhere would go undetected, and the fast path would skip it. See
 * docs/internals/protocols.md.
 */
export function missingNestInternal(
  application: ApplicationConfig,
  controllers: readonly ControllerWrapper[],
): string | undefined {
  const method = globalSteps.find((name) => typeof application[name] !== 'function');
  if (method !== undefined) return `ApplicationConfig.${method}`;
  if (controllers.some((wrapper) => typeof wrapper.isDependencyTreeStatic !== 'function'))
    return 'InstanceWrapper.isDependencyTreeStatic';
  if (controllers.some(({ host }) => typeof host?.injectables?.get !== 'function')) return 'Module.injectables';
  return unreadableDecorator();
}

/**
 * Applies each decorator to a dummy function, and checks that the metadata appears where `RouteSurvey` reads it.
 * Returns a description of the first metadata that does not.
 */
function unreadableDecorator(): string | undefined {
  const decorators: readonly (readonly [name: string, decorator: MethodDecorator, metadata: string])[] = [
    ['UseGuards', UseGuards({ canActivate: () => true }), GUARDS_METADATA],
    ['UseInterceptors', UseInterceptors({ intercept: (_, next) => next.handle() }), INTERCEPTORS_METADATA],
    ['Redirect', Redirect(), REDIRECT_METADATA],
    ['Render', Render('view'), RENDER_METADATA],
    ['HttpCode', HttpCode(200), HTTP_CODE_METADATA],
    ['Header', Header('name', 'value'), HEADERS_METADATA],
  ];
  for (const [name, decorator, metadata] of decorators) {
    const handler = (): void => undefined;
    decorator({}, 'handler', { value: handler });
    if (Reflect.getMetadata(metadata, handler) === undefined) return `the metadata of @${name}`;
  }
  return undefined;
}
