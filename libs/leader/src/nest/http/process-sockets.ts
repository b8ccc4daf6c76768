import type { Server as ApplicationServer } from 'node:http';
import type { Server } from 'node:net';
import { Injectable, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { serveProcessSocket } from './process-socket-server.js';

/**
 * Opens a Unix socket (a named pipe on Windows) for each group whose log is on PostgreSQL or etcd, so that other
 * processes on the same machine can send leader-only requests to this specific process.
 *
 * The URL is not sufficient for that. The workers of a cluster (`node:cluster`, PM2's cluster mode) share one port, and
 * a caller cannot choose which of them responds.
 */
@Injectable()
export class ProcessSockets implements OnModuleInit, OnApplicationShutdown {
  private servers: readonly Server[] = [];

  constructor(
    private readonly groups: LeaderGroups,
    private readonly adapterHost: HttpAdapterHost,
  ) {}

  onModuleInit(): void {
    // Despite its type, `httpAdapter` is null in an application without HTTP.
    const application = this.adapterHost.httpAdapter?.getHttpServer() as ApplicationServer | undefined;
    application?.once('listening', () => {
      const called = this.groups.all.filter((group) => !group.traits.ownsUrl && !group.config.isClosed);
      this.servers = called.flatMap(
        ({ bootId, config: { auth } }) =>
          serveProcessSocket(application, { bootId, auth })?.on('error', (error) =>
            this.groups.report('other processes behind the same address cannot forward requests to this one', error),
          ) ?? [],
      );
    });
  }

  /** Closes the sockets and waits for in-flight requests, as the application's own listener does. */
  async onApplicationShutdown(): Promise<void> {
    await Promise.all(this.servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}
