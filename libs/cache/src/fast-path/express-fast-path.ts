import { Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';

import type { CachedOptions } from '../interceptor/cached.decorator.js';
import { jsonContentType } from '../serving/response/representation.js';

/** The parts of an Express response that determine how it serializes an object. */
interface ExpressResponse {
  readonly app: { readonly settings: Readonly<Record<string, unknown>> };
  getHeader(name: string): unknown;
}

/**
 * Lets the interceptor return an entry's stored JSON on Express, instead of a copy of its value. Nest passes that string
 * to `res.send`, which is what `res.json` would do after serializing the copy. No other step of the request changes.
 * The interceptor has already checked that nothing else reads the value (see `ResponseExposure`).
 */
@Injectable()
export class ExpressFastPath implements OnModuleInit {
  private isExpress = false;

  constructor(private readonly adapterHost: HttpAdapterHost) {}

  onModuleInit(): void {
    this.isExpress = this.adapterHost.httpAdapter?.getType() === 'express';
  }

  readonly acceptsJson = (route: object, response: unknown): boolean =>
    this.isExpress && (route as CachedOptions).fastPath !== false && serializesPlainly(response as ExpressResponse);
}

function serializesPlainly(response: ExpressResponse): boolean {
  const { settings } = response.app;
  if (settings['json spaces'] || settings['json escape']) return false;
  // With a content type other than JSON, Nest needs the original object, to check whether it is an error response.
  const contentType = response.getHeader('content-type');
  return contentType === undefined || contentType === jsonContentType;
}
