import type { ServiceSpec } from '../topology/store-topology.js';

export type Readiness =
  | {
      readonly ready: true;
      /** True for an order leader that currently has no session with the catalog, and so rejects or delays orders. */
      readonly awaitsCatalog?: boolean;
    }
  | {
      readonly ready: false;
      readonly reason: string;
      /** The process denies access to its health route, so waiting cannot help. */
      readonly isDenied?: boolean;
      /** The process responded, so it has started, although it may still lack a quorum or a peer. */
      readonly isListening?: boolean;
    };

/** Probes the readiness of a process once. Never throws. */
export type ReadinessProbe = (spec: ServiceSpec) => Promise<Readiness>;
