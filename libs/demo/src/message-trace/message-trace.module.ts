import { Controller, Get, Inject, Module, Query } from '@nestjs/common';
import { type MessageTrace, messageTracePath, talkPath } from '@toystore/contracts';
import type { Observer } from '@toystore/domain/observer';
import { MessageTracer } from './message-tracer.js';

/** `GET /message-trace` (or `/talk`): the end of this replica's log, and with `since` what it says to the others. */
@Controller([messageTracePath, talkPath])
export class MessageTraceController {
  constructor(@Inject(MessageTracer) private readonly tracer: MessageTracer) {}

  @Get()
  trace(@Query('since') since: unknown): MessageTrace {
    return this.tracer.trace(
      typeof since === 'string' && /^\d{1,16}(\.\d{1,6})?$/.test(since) ? Number(since) : undefined,
    );
  }
}

@Module({})
class MessageTraceModule {}

/** The observer of an order replica. */
export function messageTrace(replica: string): Observer {
  const tracer = new MessageTracer(replica);
  return {
    notice: (event) => tracer.notice(event),
    routes: {
      module: MessageTraceModule,
      controllers: [MessageTraceController],
      providers: [{ provide: MessageTracer, useValue: tracer }],
    },
  };
}
