import type { CoherentCache } from '@quorumkit/cache';
import type { LeaderDirectory, PeerTransport } from '@quorumkit/leader';

/** What happens in a service. */
export type ServiceEvent =
  /** A frontend is about to listen. The parts that it names can be asked, and not changed. */
  | {
      readonly kind: 'started';
      readonly frontend: string;
      readonly orders: Pick<LeaderDirectory, 'survey' | 'current'>;
      readonly catalog: Pick<LeaderDirectory, 'survey'>;
      readonly cache: Pick<CoherentCache, 'stats' | 'explain'>;
    }
  /** A message between replicas. */
  | {
      readonly kind: 'sent' | 'received';
      readonly from: string;
      readonly to: string;
      readonly message: Parameters<PeerTransport['send']>[0]['message'];
    }
  /** Entries are on a replica's disk, in place of those from `truncateFrom` on. */
  | {
      readonly kind: 'stored';
      readonly entries: readonly { readonly index: number; readonly term: number }[];
      readonly truncateFrom?: number | undefined;
    };

/** The one port by which a service is watched. A service works the same without an observer. */
export interface Observer {
  /** Called on the service's own path: must neither throw nor take long. */
  notice(event: ServiceEvent): void;
}

/** Injection token of the `Observer`. A global module provides it, and services inject it as optional. */
export const OBSERVER = Symbol('OBSERVER');
