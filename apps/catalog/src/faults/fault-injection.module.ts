import { Global, Module } from '@nestjs/common';
import { type InjectedFaults, injectedFaults } from '@toystore/cluster';
import { FaultBoard, FaultsController, JsonLogger } from '@toystore/service';

/** Injection token of the `InjectedFaults`. The module is imported only with FAULT_INJECTION, so inject it as optional. */
export const FAULTS = Symbol('FAULTS');

/** Serves `/faults`, through which a test makes this catalog lose writes, stall or crash before a sync. */
@Global()
@Module({
  controllers: [FaultsController],
  providers: [
    {
      provide: FAULTS,
      inject: [JsonLogger],
      useFactory: (logger: JsonLogger) => injectedFaults(['before-sync'], logger),
    },
    { provide: FaultBoard, inject: [FAULTS], useFactory: ({ board }: InjectedFaults) => board },
  ],
  exports: [FAULTS],
})
export class FaultInjectionModule {}
