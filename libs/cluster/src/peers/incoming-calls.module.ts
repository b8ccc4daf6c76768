import { Module } from '@nestjs/common';
import { IncomingCalls } from './incoming-calls.js';

/** Lets the store's other processes call an internal application's controllers on streams, and traces incoming calls. */
@Module({ providers: [IncomingCalls] })
export class IncomingCallsModule {}
