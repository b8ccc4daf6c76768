/**
 * The idle time after which TCP probes a connection between members. Node.js then closes a connection that a firewall
 * has forgotten within about ten more seconds, so that it does not fail a call long after the fault.
 */
export const keepAliveDelayMs = 1000;
