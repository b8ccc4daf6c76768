import { Injectable } from '@nestjs/common';
import type { Observer, ServiceEvent } from '@toystore/domain/observer';
import { ClusterWatch } from './cluster-watch.js';

/** Creates the `ClusterWatch`, which queries replica status for the /lab page, once the frontend has started. */
@Injectable()
export class FrontendObserver implements Observer {
  private started: ClusterWatch | undefined;

  get watch(): ClusterWatch {
    if (this.started === undefined) throw new Error('The frontend listens, but has not notified its observer.');
    return this.started;
  }

  notice(event: ServiceEvent): void {
    if (event.kind === 'started') this.started = new ClusterWatch(event);
  }
}
