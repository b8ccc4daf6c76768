import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { ServiceAdapter } from '@toystore/service';

/** Calls `onHit` for each response that the fast path serves. Call it before the application is initialized. */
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
