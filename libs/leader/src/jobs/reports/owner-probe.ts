import { classifyHolder } from '../../log-store/lock/classify-holder.js';
import { type ProcessIdentity, systemProcessTable } from '../../log-store/lock/process-table.js';
import type { MemberCalls } from '../../wire/calls/member-calls.js';
import type { AttemptOwner } from '../core/job-record.js';

const timeoutMs = 1000;
const respondersMax = 64;

/** Looks for proof that the process running a job attempt has ended. An unresponsive process may still be alive. */
export class OwnerProbe {
  readonly process = systemProcessTable.self();
  /** The boot ids of the processes that have responded at their own URL, and whether their port has closed since. */
  private readonly responders = new Map<string, { isGone: boolean }>();

  /** `self.ownsUrl` is true if a member's URL is certain to reach only that member, as with embedded Raft. */
  constructor(
    private readonly calls: Pick<MemberCalls, 'status'>,
    private readonly self: { readonly id: string; readonly ownsUrl: boolean },
  ) {}

  sighted(bootId: string, { isGone }: { readonly isGone: boolean }): void {
    this.responders.set(bootId, { isGone });
    if (this.responders.size > respondersMax) this.responders.delete(this.responders.keys().next().value as string);
  }

  async hasEnded({ bootId, url, process }: AttemptOwner, instance: string): Promise<boolean> {
    const { id, ownsUrl } = this.self;
    if (process !== undefined && this.canSee(process)) return classifyHolder(process, systemProcessTable) === 'dead';
    if ((ownsUrl && instance === id) || this.responders.get(bootId)?.isGone === true) return true;
    const reply = await this.calls.status({ id: instance, url, priority: 1 }, timeoutMs);
    if (reply.kind === 'gone') return ownsUrl || this.responders.has(bootId);
    if (reply.kind !== 'status' || reply.status.bootId === undefined) return false;
    if (reply.status.bootId === bootId) this.sighted(bootId, { isGone: false });
    return ownsUrl && reply.status.bootId !== bootId;
  }

  /**
   * Whether this process can check the given process by its pid. Its own pid proves nothing, because an application
   * that was closed leaves its process running.
   */
  private canSee({ host, boot, pidSpace, pid }: ProcessIdentity): boolean {
    const own = this.process;
    // On Linux, a missing kernel boot id indicates a sandbox. Sandboxes often share a host name, so equal host names do
    // not prove that two processes are on the same machine.
    if (boot === undefined && globalThis.process.platform === 'linux') return false;
    return host === own.host && boot === own.boot && pidSpace === own.pidSpace && pid !== own.pid;
  }
}
