import type { CachePublisherOptions } from '@quorumkit/cache';
import type { CallAuthenticator } from '@quorumkit/leader';
import { StreamTransport } from '@toystore/domain/streams';

/** Tells frontends of sales over streams, and by HTTP those that have none: every sale waits for their answers. */
export function wayToSubscribers(
  self: string,
  deriveKey: NonNullable<CallAuthenticator['deriveKey']>,
): NonNullable<CachePublisherOptions['openCaller']> {
  return ({ id, callbackUrl }, http) => {
    const transport = new StreamTransport({
      baseUrl: callbackUrl,
      receiver: id,
      self,
      deriveKey,
      sendsAtOnce: true,
      takes: () => true,
      http: {
        request: ({ path, headers = {}, deadlineMs }) =>
          http.call({ method: 'DELETE', path, headers, timeoutMs: deadlineMs }),
        close: () => http.close(),
      },
    });
    return {
      call: ({ path, headers = {}, timeoutMs }) =>
        transport.request({ method: 'DELETE', path, headers, deadlineMs: timeoutMs }),
      close: () => transport.close(),
    };
  };
}
