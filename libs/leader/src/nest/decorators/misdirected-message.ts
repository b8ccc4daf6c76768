import { type ArgumentsHost, Catch, type ExceptionFilter } from '@nestjs/common';
import { respondToMessage } from '../http/leader-error-message.js';
import { NotLeaderError } from '../../primitives/errors/leader-errors.js';

/** Thrown when `@LeaderOnly` rejects a message that did not arrive over HTTP. */
export class MisdirectedMessageError extends NotLeaderError {}

/**
 * `@LeaderOnly` binds this filter itself, because in a hybrid Nest application, global filters do not apply to
 * microservice messages.
 */
@Catch(MisdirectedMessageError)
export class MisdirectedMessageFilter implements ExceptionFilter<MisdirectedMessageError> {
  catch(error: MisdirectedMessageError, host: ArgumentsHost): unknown {
    return respondToMessage(error, host);
  }
}
