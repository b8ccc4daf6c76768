import type { LabView } from '@toystore/contracts';
import type { LocalStore } from './local-store.js';

/** Returns what the supervisor itself knows of the store. It queries no process, so it is fast even during faults. */
export function labViewOf({ services, hasFaults, isOnServer, cuts, traffic }: LocalStore): LabView {
  return {
    processes: services.map(({ name, state, pid, spec }) => ({ name, kind: spec.kind, state, pid, url: spec.url })),
    hasFaults,
    isOnServer,
    cuts: cuts.map(({ a, b, oneWay }) => ({ a, b, oneWay })),
    traffic: traffic.view(),
  };
}
