// `FaultInjectionModule` provides these. It is imported only with FAULT_INJECTION, so inject them as optional.

/** `PortDecorators` for the group's disk and network. */
export const PORT_FAULTS = Symbol('PORT_FAULTS');

/** A `TransportDecorator` for the connection to the catalog. */
export const CATALOG_FAULTS = Symbol('CATALOG_FAULTS');
