import { Global, Module } from '@nestjs/common';
import { OBSERVER } from '@toystore/domain/observer';
import { FrontendObserver } from './frontend-observer.js';
import { LabPageController } from './lab-page.controller.js';
import { PageFiles } from './page-files.js';

/** Serves the live demo page and its API below `/lab`. It starts watching the cluster once the frontend is up. */
@Global()
@Module({
  controllers: [LabPageController],
  providers: [PageFiles, FrontendObserver, { provide: OBSERVER, useExisting: FrontendObserver }],
  exports: [OBSERVER],
})
export class LabPageModule {}
