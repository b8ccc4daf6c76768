import { Module } from '@nestjs/common';
import { IncomingCalls } from './incoming-calls.js';

/** Lets the shop's other processes call this one's controllers over persistent connections, and traces those calls. */
@Module({ providers: [IncomingCalls] })
export class IncomingCallsModule {}
