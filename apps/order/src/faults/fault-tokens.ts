import type { HttpTransport } from '@toystore/contracts';

export type TransportDecorator = (real: HttpTransport) => HttpTransport;

// `FaultInjectionModule` provides these tokens. It is imported only with FAULT_INJECTION, so inject them as optional.

/** Injection token of the `PortDecorators` that inject faults into the replica's disk and Raft network. */
export const PORT_FAULTS = Symbol('PORT_FAULTS');

/** Injection token of the `TransportDecorator` that injects faults into the connection to the catalog. */
export const CATALOG_FAULTS = Symbol('CATALOG_FAULTS');
