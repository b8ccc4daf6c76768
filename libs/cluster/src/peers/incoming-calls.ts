import type { Server } from 'node:http';
import { type BeforeApplicationShutdown, Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { StreamHost } from '@quorumkit/leader/internal';
import {
  BeforeShutdown,
  dispatchStreamedCall,
  HmacAuthenticator,
  SERVICE_SETTINGS,
  type ServiceSettings,
} from '@toystore/service';
import { callStreamPath, callStreamPurpose } from '../calls/stream-transport.js';
import { traceRequests } from '../tracing/call-spans.js';

/** How long pending calls may take to finish at shutdown before their persistent connection is closed, in ms. */
const drainMs = 1_000;

/** Accepts streams (persistent connections that multiplex calls), and dispatches their calls through Nest. */
@Injectable()
export class IncomingCalls implements OnModuleInit, BeforeApplicationShutdown {
  private streams: StreamHost | undefined;

  constructor(
    private readonly adapterHost: HttpAdapterHost,
    private readonly authenticator: HmacAuthenticator,
    @Inject(SERVICE_SETTINGS) private readonly settings: ServiceSettings,
    beforeShutdown: BeforeShutdown,
  ) {
    // Shutdown steps run in reverse order, and other providers add theirs later, so this step runs last. Pending orders
    // thus still get their responses on the peers' persistent connections after leadership has been transferred.
    beforeShutdown.add('end the streams', () => this.drain());
  }

  onModuleInit(): void {
    // An application created with `createApplicationContext` has no HTTP adapter, although the type says otherwise.
    const server = this.adapterHost.httpAdapter?.getHttpServer() as Server | undefined;
    if (server === undefined) return;
    traceRequests(server);
    this.streams = StreamHost.of(server);
    this.streams.serve(callStreamPath, {
      purpose: callStreamPurpose,
      host: this.settings.nodeId,
      secret: this.authenticator.deriveKey(callStreamPurpose),
      serve: (call) => dispatchStreamedCall(server, call),
    });
  }

  /** Closes the peers' persistent connections. While one is open, `app.close()` would wait forever for the server. */
  beforeApplicationShutdown(): Promise<void> {
    return this.drain();
  }

  private async drain(): Promise<void> {
    await this.streams?.drain(drainMs);
  }
}
