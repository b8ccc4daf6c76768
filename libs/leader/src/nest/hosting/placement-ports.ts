import type { PlacementPorts } from '../../group/placement/placement-monitor.js';
import { MeasurementCalls } from '../../wire/calls/measurement-calls.js';
import type { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import type { CallerAuth } from '../../wire/signing/signature.js';
import { configOf, type GroupDeclaration } from './group-declaration.js';

/**
 * Returns the ports with which members measure each other, or undefined for a group that must not do so. Without a
 * secret, the calls would pass the application's middleware and guards, and any client could choose their targets. A
 * test's clock does not measure real calls.
 */
export function placementPorts(
  declared: GroupDeclaration,
  callerAuth: CallerAuth,
  identities: PeerIdentities | undefined,
  voters: PlacementPorts['voters'],
): PlacementPorts | undefined {
  if (declared.options.measurements === false) return undefined;
  const { name, auth, ports, isSingleProcess } = configOf(declared);
  if (declared.needsCalls !== true || auth === 'none' || ports.clock !== undefined || isSingleProcess) return undefined;
  return {
    voters,
    connect: (peer) =>
      new MeasurementCalls(peer, { group: name, auth: callerAuth, introduction: () => identities?.header }),
    cpuMs: () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
  };
}
