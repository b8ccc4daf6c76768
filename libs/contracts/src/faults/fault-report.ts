import { IntegerProperty, ListProperty, OneOfProperty } from '../validation/property.js';

import { type KillPoint, killPoints } from './fault.js';
import { FaultRequest } from './fault-request.js';

/** How often a process has passed a kill point, a place in the code at which a crash can be injected. */
export class PointPassages {
  @OneOfProperty(killPoints)
  point!: KillPoint;

  @IntegerProperty()
  count!: number;
}

/** The response of `/faults`: the armed faults, and the effects of all faults since the process started. */
export class FaultReport {
  @ListProperty(FaultRequest, { countMax: 16 })
  armed!: FaultRequest[];

  @ListProperty(PointPassages, { countMax: 64, description: 'the kill points of this process' })
  passages!: PointPassages[];

  @IntegerProperty({ description: 'number of times the event loop was blocked, counted when each block ends' })
  blocks!: number;

  @IntegerProperty({ description: 'writes that failed with ENOSPC' })
  refusedWrites!: number;

  @IntegerProperty({ description: 'syncs that failed with EIO' })
  failedSyncs!: number;

  @IntegerProperty({ description: 'syncs that were delayed, counted when each sync begins' })
  delayedSyncs!: number;

  @IntegerProperty({ description: 'bytes that a kill would lose now' })
  unsyncedBytes!: number;
}
