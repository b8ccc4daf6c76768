import type { Server } from 'node:net';
import type { HttpAdapterHost } from '@nestjs/core';
import { take } from 'rxjs';

/** Early releases of NestJS 10 have neither `listening` nor `listen$`. Their HTTP server has the same information. */
type Host = Pick<HttpAdapterHost, 'httpAdapter'> & Partial<Pick<HttpAdapterHost, 'listening' | 'listen$'>>;

/** Returns whether the application has an HTTP server that does not listen yet. */
export function hasYetToListen({ httpAdapter, listening }: Host): boolean {
  // Despite its type, `httpAdapter` is null in an application without HTTP.
  return Boolean(httpAdapter) && !(listening ?? (httpAdapter.getHttpServer() as Server).listening);
}

/** Calls `listener` once, when the application's HTTP server begins to listen. */
export function whenListening({ httpAdapter, listen$ }: Host, listener: () => void): void {
  if (listen$ === undefined) (httpAdapter.getHttpServer() as Server).once('listening', listener);
  else listen$.pipe(take(1)).subscribe(listener);
}
