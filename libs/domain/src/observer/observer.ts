import type { CoherentCache } from '@quorumkit/cache';
import type { LeaderDirectory, PeerTransport } from '@quorumkit/leader';

/** An event that a service reports to its `Observer`. */
export type ServiceEvent =
  /** A frontend is about to listen. Gives read-only access to its cache and to its view of each group's leader. */
  | {
      readonly kind: 'started';
      readonly frontend: string;
      readonly orders: Pick<LeaderDirectory, 'survey' | 'current'>;
      readonly catalog: Pick<LeaderDirectory, 'survey'>;
      readonly cache: Pick<CoherentCache, 'stats' | 'explain'>;
    }
  /** A replica has sent a message to another replica, or received one. */
  | {
      readonly kind: 'sent' | 'received';
      readonly from: string;
      readonly to: string;
      readonly message: Parameters<PeerTransport['send']>[0]['message'];
    }
  /** A replica has written entries to disk. If `truncateFrom` is set, they replace the entries from that index on. */
  | {
      readonly kind: 'stored';
      readonly entries: readonly { readonly index: number; readonly term: number }[];
      readonly truncateFrom?: number | undefined;
    };

/** The only interface through which a service is observed. A service behaves the same without an observer. */
export interface Observer {
  /** Called synchronously by the service, so it must return quickly and must not throw. */
  notice(event: ServiceEvent): void;
}

/** Injection token of the `Observer`. A global module provides it, and services inject it as optional. */
export const OBSERVER = Symbol('OBSERVER');
