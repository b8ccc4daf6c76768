import { Module } from '@nestjs/common';
import type { Observer } from '@toystore/domain/observer';
import { ClusterWatch } from './cluster-watch.js';
import { CLUSTER_WATCH, LabPageController } from './lab-page.controller.js';
import { PageFiles } from './page-files.js';

@Module({})
class LabPageModule {}

/** The observer of a frontend: everything below `/lab`. */
export function labPage(): Observer {
  let watch: ClusterWatch | undefined;
  const startedWatch = (): ClusterWatch => {
    if (watch === undefined) throw new Error('The frontend listens, and has not told its observer that it started.');
    return watch;
  };
  return {
    notice(event) {
      if (event.kind === 'started') watch = new ClusterWatch(event);
    },
    routes: {
      module: LabPageModule,
      controllers: [LabPageController],
      providers: [
        { provide: PageFiles, useValue: new PageFiles() },
        { provide: CLUSTER_WATCH, useValue: startedWatch },
      ],
    },
  };
}
