import 'reflect-metadata';
import { createHash } from 'node:crypto';
import type { IncomingMessage, Server } from 'node:http';
import type { Socket } from 'node:net';
import { Body, Controller, Get, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type CommittedEntry,
  InjectReplicatedLog,
  LeaderModule,
  ReplicatedLog,
  ReplicatedStateMachine,
} from '@quorumkit/leader';
import { engineAt } from '@quorumkit/leader/internal/testing';

/**
 * A command of the test's state machine. Each client numbers its commands, and proposes the next one when the previous
 * one has been acknowledged.
 */
export interface Step {
  readonly client: string;
  readonly number: number;
}

/** A member's state. It is equal on all members that have applied the same number of commands. */
export interface LedgerState {
  readonly applied: number;
  /** A hash of all applied commands, in order. */
  readonly digest: string;
  readonly last: Readonly<Record<string, number>>;
  /** Descriptions of commands that were applied twice, or that follow an acknowledged command that is missing. */
  readonly faults: readonly string[];
}

@ReplicatedStateMachine('ledger')
class Ledger {
  state: LedgerState = { applied: 0, digest: '', last: {}, faults: [] };

  apply({ command: { client, number } }: CommittedEntry<Step>): number {
    const { applied, digest, last, faults } = this.state;
    const before = last[client] ?? 0;
    this.state = {
      applied: applied + 1,
      digest: createHash('sha256').update(`${digest} ${client} ${number}`).digest('hex'),
      last: { ...last, [client]: number },
      faults: number === before + 1 ? faults : [...faults, `${client}: step ${number} follows step ${before}`],
    };
    return number;
  }

  snapshot(): LedgerState {
    return this.state;
  }

  restore(state: LedgerState): void {
    this.state = state;
  }
}

/** The number of status requests that this process has received on each connection. */
const statusRequests = new Map<Socket, number>();

@Controller('ledger')
class LedgerController {
  constructor(
    @InjectReplicatedLog('ledger') private readonly log: ReplicatedLog<Step, number>,
    private readonly ledger: Ledger,
  ) {}

  @Get()
  read(): LedgerState {
    return this.ledger.state;
  }

  /**
   * Counts the followers that have received a status response from this process. A second status request on a
   * connection proves that the first response arrived.
   */
  @Get('followers')
  followers(): number {
    return [...statusRequests.values()].filter((count) => count > 1).length;
  }

  @Post()
  take(@Body() step: Step): Promise<{ readonly term: number }> {
    return this.log.propose(step, { key: `${step.client}-${step.number}` });
  }
}

/**
 * Runs one instance of an application whose replicated log is on PostgreSQL or etcd. The arguments are that server's
 * address, the instance's port, and the leader lease in ms.
 */
async function main([server = '', port = '', leaseMs = '']: readonly string[]): Promise<void> {
  const url = `http://127.0.0.1:${port}`;

  @Module({
    imports: [
      LeaderModule.forRoot({
        metrics: false,
        groups: [
          {
            name: 'ledger',
            engine: engineAt(server, { leaseMs: Number(leaseMs) }),
            members: [{ id: `on-${port}`, url }],
            auth: 'none',
            limits: { snapshotEveryEntries: 500 },
          },
        ],
      }),
    ],
    controllers: [LedgerController],
    providers: [Ledger],
  })
  class MemberModule {}

  const app = await NestFactory.create(MemberModule, { logger: ['fatal', 'error'] });
  (app.getHttpServer() as Server).on('request', ({ url, socket }: IncomingMessage) => {
    if (url?.startsWith('/leader/status')) statusRequests.set(socket, (statusRequests.get(socket) ?? 0) + 1);
  });
  await app.listen(Number(port), '127.0.0.1');
}

await main(process.argv.slice(2));
