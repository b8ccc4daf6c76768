import type { Fault } from '../faults/fault.js';
import { FaultReport } from '../faults/fault-report.js';
import { faultRoutes } from '../routes.js';
import type { HttpTransport } from '../transport/http-transport.js';

import { readMessage, readProblem, unexpected } from './read-response.js';
import { type CallOptions, CallSender, type Exchanged } from './call-sender.js';

export type FaultResult =
  | { readonly kind: 'report'; readonly report: FaultReport }
  /** The process was started without fault injection, so it has no `/faults` route. */
  | { readonly kind: 'not_injectable' }
  /** The process does not support this fault. Nothing was armed. */
  | { readonly kind: 'refused'; readonly detail: string };

/** A client for the `/faults` route of one process that was started with fault injection. */
export class FaultClient {
  private readonly sender: CallSender;

  constructor(transport: HttpTransport, receiver = 'process') {
    this.sender = new CallSender(transport, receiver);
  }

  async arm(fault: Fault, options: CallOptions = {}): Promise<FaultResult> {
    return resultOf(await this.sender.post(faultRoutes.faults, fault, options));
  }

  async report(options: CallOptions = {}): Promise<FaultResult> {
    return resultOf(await this.sender.get(faultRoutes.faults, options));
  }

  /** Removes all injected faults. It does not undo the effects that they have already had. */
  async clear({ deadlineMs }: CallOptions = {}): Promise<FaultResult> {
    return resultOf(await this.sender.send({ method: 'DELETE', path: faultRoutes.faults }, { deadlineMs }));
  }
}

function resultOf({ response, target }: Exchanged): FaultResult {
  if (response.status === 200) return { kind: 'report', report: readMessage(FaultReport, response, target) };
  const problem = readProblem(response);
  if (problem.status === 404) return { kind: 'not_injectable' };
  if (problem.status === 400) return { kind: 'refused', detail: problem.detail };
  throw unexpected(problem, target);
}
