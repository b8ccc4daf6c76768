import type { ArgumentsHost } from '@nestjs/common';
import { throwError } from 'rxjs';
import type { LeaderError } from '../../primitives/errors/leader-errors.js';
import { publicMessage } from './public-text.js';

interface WebSocketClient {
  /**
   * Sends an event on a Socket.IO client. A `ws` client also has this method, but there it only emits a local event.
   */
  emit?(event: string, data: unknown): void;
  /** Sends a message on a `ws` client, which is recognized by its `readyState`. */
  send?(text: string): void;
  readonly readyState?: unknown;
}

/**
 * Reports the error to the sender of a message or GraphQL operation, using the convention of the corresponding Nest
 * package. Returns the value that an exception filter must return, or undefined to leave the response to Nest.
 */
export function respondToMessage(error: LeaderError, host: ArgumentsHost): unknown {
  const { term } = error as { readonly term?: number };
  const response = {
    status: 'error',
    message: publicMessage(error),
    ...error.extensions,
    ...(term !== undefined && { term }),
  };
  switch (host.getType<string>()) {
    case 'rpc':
      return throwError(() => response);
    case 'ws': {
      const client = host.switchToWs().getClient<WebSocketClient>();
      if (typeof client.readyState === 'number') client.send?.(JSON.stringify({ event: 'exception', data: response }));
      else client.emit?.('exception', response);
      return undefined;
    }
    case 'graphql':
      // A GraphQL server treats a returned error as if it had been thrown, but the error is not logged.
      return response.message === error.message ? error : withMessage(error, response.message);
    default:
      return undefined;
  }
}

/** The copy has a new stack, because a stack contains the message, and GraphQL servers may send it. */
function withMessage(error: LeaderError, message: string): Error {
  const copy = Object.assign(new Error(message, { cause: error }), error, { message });
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(error) as object) as Error;
}
