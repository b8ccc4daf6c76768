import { Module } from '@nestjs/common';
import { IncomingCalls } from './incoming-calls.js';

/** Serves other store processes' calls to the controllers over persistent connections, and traces incoming calls. */
@Module({ providers: [IncomingCalls] })
export class IncomingCallsModule {}
