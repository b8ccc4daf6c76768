import type { IncomingMessage, ServerResponse } from 'node:http';

/**
 * Reads a complete body of known length in such a way that `giveBack` can restore it. Resolves to undefined if the
 * connection closes first.
 */
export function holdBody(request: IncomingMessage, bytes: number): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const check = (): void => {
      // Reading exactly the available number of bytes does not end the stream, so `unshift` can still restore them.
      const body = request.read(bytes) as Buffer | null;
      if (body === null && !request.destroyed && !request.readableEnded) return;
      request.off('readable', check).off('close', check);
      resolve(body?.length === bytes ? body : undefined);
    };
    // Register the listener only once. A stream emits `readable` immediately for each new listener if it has any data,
    // even if that is not the whole body.
    request.on('readable', check).on('close', check);
    check();
  });
}

/** Restores the body, so that the next consumer finds the request unread. */
export async function giveBack(request: IncomingMessage, response: ServerResponse, body: Buffer): Promise<void> {
  request.unshift(body);
  // Wait one event loop turn, because only then does the stream notice that its `readable` listener was removed and
  // become able to flow.
  await new Promise((resolve) => setImmediate(resolve));
  // Drain the body after the response, because Node discards an unread body itself only if reading never started.
  response.once('finish', () => request.resume());
}
