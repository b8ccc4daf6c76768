import type { Envelope, Message, RequestMessage } from '../../message.js';
import type { Observation } from '../simulated-replica.js';
import { PropertyViolation, type Checker } from './checker.js';

/**
 * Checks that each request produces, in the same step, either exactly one response or a trace event that explains why
 * it was dropped.
 */
export class OneResponse implements Checker {
  observe({ replica, input, effects }: Observation): void {
    if (input.kind !== 'message' || !isRequest(input.message.kind)) return;
    const { from, message } = input;
    const responses =
      countResponses(effects.send, from, message) + countResponses(effects.sendAfterPersist, from, message);
    let drops = 0;
    for (const event of effects.trace) if (event.kind === 'messageDropped') drops += 1;
    if (responses + drops !== 1) {
      throw new PropertyViolation(
        'One Response',
        `${replica.id} sends ${responses} responses to a ${message.kind} and ${drops} reasons for none`,
      );
    }
  }
}

function countResponses(sent: readonly Envelope[], to: string, { requestId }: Message): number {
  let responses = 0;
  for (const envelope of sent) {
    if (envelope.to !== to || envelope.message.requestId !== requestId) continue;
    if (!isRequest(envelope.message.kind)) responses += 1;
  }
  return responses;
}

function isRequest(kind: string): kind is RequestMessage['kind'] {
  return kind.endsWith('Request');
}
