import type { NestFastifyApplication } from '@nestjs/platform-fastify';

/** Calls `onHit` for each cache hit that the cache's Fastify hook serves. Call it before `init()`. */
export function watchFastPath(application: NestFastifyApplication, onHit: () => void): void {
  const fastify = application.getHttpAdapter().getInstance();
  fastify.addHook('onRequest', (_request, reply, done) => {
    // Only the fast path takes a response over from Fastify.
    const hijack = reply.hijack.bind(reply);
    reply.hijack = () => {
      onHit();
      return hijack();
    };
    done();
  });
}
