import { setTimeout as sleep } from 'node:timers/promises';
import type { FaultRequest } from '@toystore/contracts';
import { LabError } from '../lab-error.js';
import type { ServicePeers } from '../observation/service-peers.js';
import type { NamedProcess, SupervisedService, Supervisor } from '../supervision/supervisor.js';
import { type FaultCommand, type FaultedProcess, sendFaultCommand } from './process-faults.js';

/** As long as `status` waits for the other responses of a process. */
const queryDeadlineMs = 2_000;
/** How long a process with an armed fault may stay unresponsive before disarming it fails. */
const disarmLimitMs = 12_000;
const retryDelayMs = 50;

/** Arms, lists and disarms the faults inside the processes of a store that was started with fault injection. */
export class ArmedFaults {
  /** The last report of each process. It stands in while that process is paused or blocked, and ends with its pid. */
  private readonly reports = new Map<string, FaultedProcess>();

  constructor(
    private readonly supervisor: Supervisor,
    private readonly peers: ServicePeers,
  ) {}

  async send(service: SupervisedService, request: FaultCommand, deadlineMs?: number): Promise<FaultedProcess> {
    const report = await sendFaultCommand(service, this.peers.peer(service.name), request, deadlineMs);
    this.reports.set(service.name, report);
    return report;
  }

  /** Resolves to the armed faults of each process, by name. */
  async list(): Promise<ReadonlyMap<string, readonly FaultRequest[]>> {
    const services = this.supervisor.services();
    return new Map(await Promise.all(services.map(async (each) => [each.name, await this.armedIn(each)] as const)));
  }

  /** Resolves to the processes that it has disarmed. Rejects with `no-answer` if a fault may still be armed. */
  async disarmAll(): Promise<readonly NamedProcess[]> {
    return (await Promise.all(this.supervisor.services().map((service) => this.disarm(service)))).flat();
  }

  private async disarm(service: SupervisedService): Promise<readonly NamedProcess[]> {
    const { name, pid } = service;
    const deadline = performance.now() + disarmLimitMs;
    if (pid === null || (this.lastArmedIn(service).length === 0 && (await this.armedIn(service)).length === 0))
      return [];
    // The fault can trigger meanwhile. If it ends the process, nothing is left to disarm.
    while (this.supervisor.services().some((current) => current.pid === pid)) {
      const remainingMs = Math.floor(deadline - performance.now());
      if (remainingMs <= 0)
        throw new LabError(
          'no-answer',
          `${name} does not respond, so its faults may still be armed. Kill it, or repeat the repair when it responds.`,
          { definite: false },
        );
      if (await this.send(service, { kind: 'clear' }, remainingMs).catch(ignoreLabError)) return [{ name, pid }];
      await sleep(retryDelayMs);
    }
    return [];
  }

  private async armedIn(service: SupervisedService): Promise<readonly FaultRequest[]> {
    await this.send(service, { kind: 'show' }, queryDeadlineMs).catch(ignoreLabError);
    return this.lastArmedIn(service);
  }

  private lastArmedIn({ name, pid }: SupervisedService): readonly FaultRequest[] {
    const report = this.reports.get(name);
    // A `block` fault triggers immediately, and so disarms itself.
    return report?.pid === pid ? report.faults.armed.filter(({ kind }) => kind !== 'block') : [];
  }
}

/** Ignores that a process is a frontend, is not running or does not respond. */
function ignoreLabError(error: unknown): undefined {
  if (error instanceof LabError) return undefined;
  throw error;
}
