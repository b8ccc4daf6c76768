import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { ServiceAdapter } from '@toystore/service';

/** Calls `onHit` for each cache hit that is served before Nest sees the request. Call it before `init()`. */
export function watchFastPath(application: NestFastifyApplication, onHit: () => void): void {
  const adapter = application.getHttpAdapter() as unknown as ServiceAdapter;
  const useFastPath = adapter.useFastPath.bind(adapter);
  adapter.useFastPath = (fastPath) =>
    useFastPath((request, response) => {
      const isHit = fastPath?.(request, response) ?? false;
      if (isHit) onHit();
      return isHit;
    });
}
