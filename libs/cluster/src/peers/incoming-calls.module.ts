import { Module } from '@nestjs/common';
import { IncomingCalls } from './incoming-calls.js';

/** Accepts calls from the store's other processes on persistent connections, and traces these and HTTP calls. */
@Module({ providers: [IncomingCalls] })
export class IncomingCallsModule {}
