import type { TrafficView } from './traffic-view.js';

/** A service process as known to the local supervisor (the lab), which does not query the process for this. */
export interface LabProcess {
  readonly name: string;
  readonly kind: 'catalog' | 'order' | 'frontend';
  readonly state: 'running' | 'paused' | 'dead';
  readonly pid: number | null;
  /** The URL on which the process listens. For a frontend, this is the public URL. */
  readonly url: string;
}

/** The information about a running store that only the lab (its local process supervisor) has. */
export interface LabView {
  readonly processes: readonly LabProcess[];
  /** Whether the lab can partition the network and inject faults into processes. */
  readonly hasFaults: boolean;
  /** Whether the log is stored on a server (PostgreSQL or etcd) instead of on the replicas' disks. */
  readonly isOnServer: boolean;
  /** The pairs of processes whose network link is cut, in one or both directions. */
  readonly cuts: readonly { readonly a: string; readonly b: string; readonly oneWay: boolean }[];
  readonly traffic: TrafficView;
}

/** A fault or a repair that the user can trigger with one key in the current state of the store. */
export interface Breakage {
  /** The keyboard shortcut, a single letter. */
  readonly key: string;
  readonly title: string;
  /** One sentence that describes to the user what the fault or repair will do. */
  readonly what: string;
  /** The shell command that triggers the same fault or repair in this store. */
  readonly command: string;
  /** The request body that makes the lab (the local process supervisor) perform this action. */
  readonly order: Readonly<Record<string, unknown>>;
}
