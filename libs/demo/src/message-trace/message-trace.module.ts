import { Controller, Get, Global, Inject, Module, Query } from '@nestjs/common';
import { type MessageTrace, messageTracePath } from '@toystore/contracts';
import { OBSERVER } from '@toystore/domain/observer';
import { SERVICE_SETTINGS, type ServiceSettings } from '@toystore/service';
import { MessageTracer } from './message-tracer.js';

/** `GET /message-trace` returns this replica's log tail and, if `since` is given, its Raft messages. */
@Controller(messageTracePath)
export class MessageTraceController {
  constructor(@Inject(MessageTracer) private readonly tracer: MessageTracer) {}

  @Get()
  trace(@Query('since') since: unknown): MessageTrace {
    return this.tracer.trace(
      typeof since === 'string' && /^\d{1,16}(\.\d{1,6})?$/.test(since) ? Number(since) : undefined,
    );
  }
}

/** Records the Raft messages of an order replica, and serves them at `GET /message-trace`. */
@Global()
@Module({
  controllers: [MessageTraceController],
  providers: [
    {
      provide: MessageTracer,
      inject: [SERVICE_SETTINGS],
      useFactory: ({ nodeId }: ServiceSettings) => new MessageTracer(nodeId),
    },
    { provide: OBSERVER, useExisting: MessageTracer },
  ],
  exports: [OBSERVER],
})
export class MessageTraceModule {}
