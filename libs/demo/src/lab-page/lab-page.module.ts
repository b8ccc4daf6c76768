import { Global, Module } from '@nestjs/common';
import { OBSERVER } from '@toystore/domain/observer';
import { currentDeployment } from './deployment.config.js';
import { FrontendObserver } from './frontend-observer.js';
import { LabPageController } from './lab-page.controller.js';
import { PageFiles } from './page-files.js';

/** Serves the live demo page and its API below `/lab`. It starts watching the cluster once the frontend is up. */
@Global()
@Module({
  controllers: [LabPageController],
  providers: [
    { provide: PageFiles, useFactory: pageFiles },
    FrontendObserver,
    { provide: OBSERVER, useExisting: FrontendObserver },
  ],
  exports: [OBSERVER],
})
export class LabPageModule {}

/** The page's style sheet uses the attribute to show the instructions for this deployment. */
function pageFiles(): PageFiles {
  return new PageFiles((markup) => markup.replace('<body', `<body data-deployment="${currentDeployment()}"`));
}
