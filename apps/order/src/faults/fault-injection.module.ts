import { Global, Module } from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import type { PortDecorators } from '@quorumkit/leader';
import { type InjectedFaults, injectedFaults } from '@toystore/cluster';
import { killPoints } from '@toystore/contracts';
import { FaultBoard, FaultsController, JsonLogger } from '@toystore/service';
import { withSaleKillPoints } from './sale-kill-points.js';
import { CATALOG_FAULTS, PORT_FAULTS, type TransportDecorator } from './fault-tokens.js';
import { PeerKillPoints } from './peer-kill-points.js';
import { ReplyKillPoints } from './reply-kill-points.js';

const FAULTS = Symbol('FAULTS');

/** Serves `/faults`, through which a test makes this replica lose writes, stall or crash at a chosen point. */
@Global()
@Module({
  controllers: [FaultsController],
  providers: [
    { provide: FAULTS, inject: [JsonLogger], useFactory: (logger: JsonLogger) => injectedFaults(killPoints, logger) },
    { provide: FaultBoard, inject: [FAULTS], useFactory: ({ board }: InjectedFaults) => board },
    {
      provide: PORT_FAULTS,
      inject: [FAULTS],
      useFactory: ({ board, files }: InjectedFaults): PortDecorators => ({
        files,
        ...new PeerKillPoints(board).decorators,
      }),
    },
    {
      provide: CATALOG_FAULTS,
      inject: [FaultBoard],
      useFactory:
        (board: FaultBoard): TransportDecorator =>
        (real) =>
          withSaleKillPoints(real, board),
    },
    { provide: APP_INTERCEPTOR, useClass: ReplyKillPoints },
  ],
  exports: [PORT_FAULTS, CATALOG_FAULTS],
})
export class FaultInjectionModule {}
