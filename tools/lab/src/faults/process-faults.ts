import {
  FaultClient,
  FaultRequest,
  parseDto,
  parseFault,
  type Fault,
  type FaultReport,
  type FaultResult,
} from '@toystore/contracts';
import { LabError, messageOf } from '../lab-error.js';
import type { ServicePeer } from '../observation/service-peers.js';
import type { SupervisedService } from '../supervision/supervisor.js';

export interface FaultedProcess {
  readonly name: string;
  readonly pid: number | null;
  readonly faults: FaultReport;
}

/** A request of the `fault` command: arm a fault, or show or clear the armed ones. */
export type FaultCommand = Fault | { readonly kind: 'show' } | { readonly kind: 'clear' };

/** The deadline is generous, because a fault that is already armed may slow the process down. */
const deadlineMsDefault = 5_000;

/** Validates a received fault request. Throws a `LabError` that describes what is wrong with it. */
export function parseFaultCommand(order: Readonly<Record<string, unknown>>): FaultCommand {
  if (order['kind'] === 'show' || order['kind'] === 'clear') return { kind: order['kind'] };
  const parsed = parseDto(FaultRequest, order);
  if (!parsed.ok)
    throw invalidFault(parsed.problems.map(({ pointer, detail }) => `${pointer.slice(1)} ${detail}`).join('; '));
  const fault = parseFault(parsed.value);
  if (fault.kind === 'refused') throw invalidFault(fault.why);
  return fault;
}

/** Sends a fault request to a process that was started with fault injection. */
export async function sendFaultCommand(
  supervised: SupervisedService,
  peer: ServicePeer,
  request: FaultCommand,
  deadlineMs = deadlineMsDefault,
): Promise<FaultedProcess> {
  const { name, pid, state, spec } = supervised;
  if (spec.kind === 'frontend')
    throw invalidFault(
      `${name} stores no data and does not support fault injection; name an order replica or the catalog`,
    );
  if (state === 'dead') throw new LabError('already-dead', `${name} is dead. Start it: npm run lab -- start ${name}`);
  if (state === 'paused')
    throw new LabError('already-paused', `${name} is paused (pid ${pid}). Resume it: npm run lab -- resume ${name}`);
  const client = new FaultClient(peer.transport, spec.nodeId);
  const result = await send(client, request, deadlineMs).catch((cause: unknown) => {
    throw new LabError(
      'no-answer',
      `${name} did not respond: ${messageOf(cause)}. To see which faults are armed: npm run lab -- fault ${name} show`,
      { definite: false, cause },
    );
  });
  switch (result.kind) {
    case 'report':
      return { name, pid, faults: result.report };
    case 'refused':
      throw invalidFault(result.detail);
    case 'not_injectable':
      throw new LabError(
        'not-available',
        `${name} was started without fault injection. Start the store with it: npm start -- --faults`,
      );
  }
}

function send(client: FaultClient, request: FaultCommand, deadlineMs: number): Promise<FaultResult> {
  switch (request.kind) {
    case 'show':
      return client.report({ deadlineMs });
    case 'clear':
      return client.clear({ deadlineMs });
    default:
      return client.arm(request, { deadlineMs });
  }
}

function invalidFault(why: string): LabError {
  return new LabError('invalid-command', `Nothing was armed: ${why.replace(/\.$/, '')}.`);
}
