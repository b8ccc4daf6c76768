import type { ModuleMetadata } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';

import { ServiceAdapter } from '../http/service-adapter.js';
import { JsonLogger } from '../log/json-logger.js';
import { HttpPipelineModule, type HttpPipelineOptions } from '../module/http-pipeline.module.js';
import type { ServiceSettings } from '../module/service-settings.js';
import { ServiceModule } from '../module/service.module.js';

export const clusterSecret = 'a cluster secret of at least thirty-two characters';

export interface BootOptions extends HttpPipelineOptions {
  /** Replaces the logger that writes to standard output. Its `worker` is also the service's node id. */
  readonly logger: JsonLogger;
  readonly shutdownDelayMs?: number | undefined;
}

/**
 * Creates an application from the modules and the adapter that the store's services use, plus the test's own routes.
 * The application does not listen yet.
 */
export async function bootService(
  { imports = [], ...routes }: ModuleMetadata,
  { logger, shutdownDelayMs = 0, ...pipeline }: BootOptions,
): Promise<NestFastifyApplication> {
  const settings: ServiceSettings = {
    nodeId: logger.worker,
    logLevel: logger.level,
    clusterSecret,
    // The file is not read, because `clusterSecret` is set.
    clusterSecretPath: '',
    shutdownDelayMs,
  };
  const module = await Test.createTestingModule({
    ...routes,
    imports: [
      ServiceModule.forRootAsync({ useFactory: () => settings }),
      HttpPipelineModule.forRoot(pipeline),
      ...imports,
    ],
  })
    .overrideProvider(JsonLogger)
    .useValue(logger)
    .compile();
  return module.createNestApplication<NestFastifyApplication>(new ServiceAdapter(pipeline.kind), { logger });
}
