import type { IncomingMessage } from 'node:http';

export const groupSecret = 'a-secret-for-tests';

/** Middleware that logs all headers of each request that reaches the application, as nestjs-pino does. */
export function logRequest({ method, url, headers }: IncomingMessage, _response: unknown, next: () => void): void {
  process.stdout.write(`request ${method} ${url} ${JSON.stringify(headers)}\n`);
  next();
}
