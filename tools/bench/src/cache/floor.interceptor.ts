import type { ServerResponse } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { CallHandler, ExecutionContext, NestInterceptor } from '@nestjs/common';
import type pg from 'pg';
import { lastValueFrom, NEVER, type Observable } from 'rxjs';

/**
 * A baseline for the minimum cost of a fresh cache hit inside Nest. It waits for a database poll that started after the
 * request arrived, and writes stored bytes. It has no keys, tracking or invalidation.
 */
export class FloorInterceptor implements NestInterceptor {
  private body: Buffer | undefined;
  private snapshot = 'pg_current_snapshot()';
  private runningPoll: Promise<void> | undefined;
  private nextPoll: Promise<void> | undefined;

  constructor(private readonly client: pg.Client) {}

  async intercept(context: ExecutionContext, next: CallHandler): Promise<Observable<never>> {
    await (this.nextPoll ??= this.pollAfter(this.runningPoll));
    this.body ??= Buffer.from(JSON.stringify(await lastValueFrom(next.handle())));
    const reply = context.switchToHttp().getResponse<ServerResponse & { raw?: ServerResponse }>();
    const response = reply.raw ?? reply;
    response.setHeader('content-type', 'application/json; charset=utf-8');
    response.setHeader('x-cache', 'hit');
    response.end(this.body);
    return NEVER;
  }

  private async pollAfter(previous: Promise<void> | undefined): Promise<void> {
    await previous;
    // Wait one turn of the event loop, so that all requests that arrive in it share one database poll.
    await nextTurn();
    this.runningPoll = this.nextPoll;
    this.nextPoll = undefined;
    const { rows } = await this.client.query(`select quorumkit_cache.poll(${this.snapshot})`);
    this.snapshot = `'${(rows as [{ poll: { snapshot: string } }])[0].poll.snapshot}'`;
  }
}
