import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Body, Controller, type DynamicModule, type INestApplicationContext, Injectable, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import type { ReadableSpan } from '@opentelemetry/sdk-trace';
import type { Election } from '../../group/election/election.js';
import { ReplicatedLog } from '../../group/replicated-log/replicated-log.js';
import type { CommittedEntry } from '../../group/replicated-log/state-machine.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { ForwardToLeader } from '../http/forward-to-leader.decorator.js';
import { LeaderModule } from '../leader.module.js';
import { LeaderCron } from '../../jobs/nest/leader-cron.decorator.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { LeaderJobs } from '../../jobs/nest/leader-jobs.js';
import { electionToken, InjectReplicatedLog, replicatedLogToken } from '../tokens.js';
import { freePort } from '../../testing/free-port.js';
import { temporaryFolder } from '../../../test/after-test.js';
import { recordSpans } from '../../../test/record-spans.js';

const { exporter, provider } = recordSpans();
const tracer = provider.getTracer('application');

@ReplicatedStateMachine()
class Echo {
  apply({ command }: CommittedEntry<string>): string {
    if (command === '') throw new RangeError('nothing was said');
    return command;
  }
  snapshot(): null {
    return null;
  }
  restore(): void {}
}

@Controller('echo')
@ForwardToLeader()
class EchoController {
  constructor(@InjectReplicatedLog() private readonly log: ReplicatedLog<string, string>) {}

  @Post()
  say(@Body() { text }: { text: string }): Promise<unknown> {
    return this.log.propose(text);
  }
}

@Injectable()
class Reports {
  constructor(@InjectReplicatedLog() private readonly log: ReplicatedLog<string, string>) {}

  @LeaderCron('0 3 29 2 *', { name: 'report' })
  write(): Promise<unknown> {
    return this.log.propose('written');
  }

  @LeaderInterval(20, { name: 'tick' })
  tick(): void {
    const error = new Error('no paper for hunter2');
    void error.stack;
    error.message = 'no paper';
    throw error;
  }
}

/** Waits until a span with this name has ended, and returns the first such span. */
async function ended(name: string): Promise<ReadableSpan> {
  for (;;) {
    const span = exporter.getFinishedSpans().find((finished) => finished.name === name);
    if (span !== undefined) return span;
    await sleep(2);
  }
}

/** Returns the names of the span's ancestors, starting at the root, followed by its own name. */
function ancestry({ name, parentSpanContext }: ReadableSpan): string[] {
  const parent = exporter.getFinishedSpans().find((span) => span.spanContext().spanId === parentSpanContext?.spanId);
  return [...(parent === undefined ? [] : ancestry(parent)), name];
}

function inOwnSpan<T>(name: string, work: () => Promise<T>): Promise<T> {
  return tracer.startActiveSpan(name, (span) => work().finally(() => span.end()));
}

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
])('OpenTelemetry tracing on %s', (_, adapter) => {
  let folder: string;
  let leader: INestApplicationContext;
  let other: INestApplicationContext;
  let otherUrl: string;

  // The second instance is an observer (not a member), so it never leads, however long the machine stalls.
  beforeAll(async () => {
    folder = await temporaryFolder('traces-');
    const port = await freePort();
    const members = [{ id: 'a', url: `http://127.0.0.1:${port}` }];
    const start = async (own: { readonly port: number; readonly observer: boolean }) => {
      const root: DynamicModule = {
        module: class AppModule {},
        imports: [
          LeaderModule.forRoot({ members, dataDir: folder, metrics: false, auth: 'none', observer: own.observer }),
        ],
        controllers: [EchoController],
        providers: [Echo, Reports],
      };
      const app = await NestFactory.create(root, adapter(), { logger: false, forceCloseConnections: true });
      await app.listen(own.port, '127.0.0.1');
      return app;
    };
    leader = await inOwnSpan('start', () => start({ port, observer: false }));
    while (!leader.get<Election>(electionToken()).state().serving) await sleep(2);
    const observer = await start({ port: 0, observer: true });
    [other, otherUrl] = [observer, await observer.getUrl()];
  });
  afterAll(async () => {
    await other.close();
    await leader.close();
  });
  beforeEach(() => exporter.reset());

  it("continues a caller's trace through a forwarded request to the leader's command", async () => {
    const traceId = '1234'.repeat(8);
    const headers = { 'content-type': 'application/json', traceparent: `00-${traceId}-${'56'.repeat(8)}-01` };

    const response = await fetch(`${otherUrl}/echo`, { method: 'POST', headers, body: '{"text":"hello"}' });

    const { index } = (await response.json()) as { index: number };
    const [forwarded, command] = [await ended('forward main'), await ended('propose main')];
    expect(ancestry(command)).toEqual(['forward main', 'propose main']);
    expect(command.spanContext().traceId).toBe(traceId);
    expect(command.attributes).toMatchObject({ 'leader.index': index, 'leader.replayed': false });
    expect(forwarded.attributes).toMatchObject({ 'leader.id': 'a', 'http.response.status_code': 201 });
  });

  it("continues a script's trace when the script's command is sent to the leader", async () => {
    await inOwnSpan('script', () => other.get<ReplicatedLog<string, string>>(replicatedLogToken()).propose('hello'));

    expect(ancestry(await ended('propose main'))).toEqual(['script', 'propose main', 'propose main']);
  });

  it('runs a job in the trace of the instance that requested it', async () => {
    await inOwnSpan('ticket', () => other.get(LeaderJobs).run('report'));

    expect((await ended('job report')).attributes).toMatchObject({ 'leader.job.attempt': 1 });
    expect(ancestry(await ended('propose main'))).toEqual(['ticket', 'job report', 'propose main']);
  });

  it('starts a new trace for a scheduled job run, and marks the span as failed if the run fails', async () => {
    const { parentSpanContext, status, events } = await ended('job tick');

    expect([parentSpanContext, status]).toEqual([undefined, { code: 2, message: 'no paper' }]);
    expect(events[0]?.attributes?.['exception.stacktrace']).toMatch(/^Error: no paper\n +at /);
  });

  it('marks the span of a failing command as failed, and the caller still gets the error', async () => {
    const proposed = leader.get<ReplicatedLog<string, string>>(replicatedLogToken()).propose('');

    await expect(proposed).rejects.toThrow('nothing was said');
    expect((await ended('propose main')).status).toEqual({
      code: 2,
      message: expect.stringContaining('nothing was said'),
    });
  });
});
