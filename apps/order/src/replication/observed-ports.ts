import type { LogStore, PeerTransport, PortDecorators } from '@quorumkit/leader';
import type { Observer } from '@toystore/domain/observer';
import { withMethods } from './with-methods.js';

type Listener = Pick<Observer, 'notice'>;

/**
 * Wraps a replica's log store and transport so that `observer` is notified of its writes and Raft messages.
 *
 * @param inner decorators to apply first, such as those of fault injection
 */
export function observedPorts(replica: string, observer: Listener, inner: PortDecorators = {}): PortDecorators {
  return {
    ...inner,
    store: (real) => observedStore(inner.store?.(real) ?? real, observer),
    transport: (real) => observedTransport(inner.transport?.(real) ?? real, observer, replica),
  };
}

function observedStore(real: LogStore, observer: Listener): LogStore {
  return withMethods(real, {
    open: async () => {
      const stored = await real.open();
      observer.notice({ kind: 'stored', entries: stored.entries });
      return stored;
    },
    append: async (batch) => {
      await real.append(batch);
      observer.notice({ kind: 'stored', entries: batch.entries, truncateFrom: batch.truncateFrom });
    },
  });
}

function observedTransport(real: PeerTransport, observer: Listener, replica: string): PeerTransport {
  return withMethods(real, {
    open: (receiver) =>
      real.open(
        withMethods(receiver, {
          message: (from, message) => {
            observer.notice({ kind: 'received', from, to: replica, message });
            receiver.message(from, message);
          },
        }),
      ),
    send: (envelope) => {
      observer.notice({ kind: 'sent', from: replica, to: envelope.to, message: envelope.message });
      real.send(envelope);
    },
  });
}
