import { type ArgumentsHost, Catch, type ExceptionFilter } from '@nestjs/common';
import { respondToMessage } from '../http/leader-error-message.js';
import { NotLeaderError } from '../../primitives/errors/leader-errors.js';

/** Thrown when `@LeaderOnly` rejects a message that did not arrive over HTTP. */
export class MisdirectedMessageError extends NotLeaderError {}

/**
 * `@LeaderOnly` binds this filter itself, because global filters do not apply to messages in an application that also
 * serves HTTP.
 */
@Catch(MisdirectedMessageError)
export class MisdirectedMessageFilter implements ExceptionFilter<MisdirectedMessageError> {
  catch(error: MisdirectedMessageError, host: ArgumentsHost): unknown {
    return respondToMessage(error, host);
  }
}
