import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingMessage, Server } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { context, propagation, ROOT_CONTEXT, type TextMapPropagator } from '@opentelemetry/api';
import type { GroupSettings } from '../../group/options/group-settings.js';
import { currentStorableTrace } from '../../primitives/tracing.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { OnElected } from '../decorators/leadership-hooks.decorator.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { temporaryFolder } from '../../../test/after-test.js';
import { recordSpans } from '../../../test/record-spans.js';
import { LeaderModule } from '../leader.module.js';
import { freeUrl } from '../../../test/loopback.js';

const { exporter, provider } = recordSpans();
const tracer = provider.getTracer('application');

/** The number of I/O operations of each kind so far, whether or not a span was recorded for them. */
const seen = new Map<string, number>();

/** Counts an I/O operation and creates a span for it, as an OpenTelemetry auto-instrumentation would. */
function instrument(name: string, parent = context.active()): void {
  seen.set(name, (seen.get(name) ?? 0) + 1);
  tracer.startSpan(name, {}, parent).end();
}

const channels = {
  'undici:request:create': () => instrument('request'),
  'net.client.socket': () => instrument('connect'),
};

@Injectable()
class Hooks {
  @OnElected()
  elected(): void {
    instrument('hook');
  }
}

describe('an idle group in an application with OpenTelemetry instrumentation', () => {
  const apps: INestApplication[] = [];
  let folder: string;

  beforeEach(async () => {
    folder = await temporaryFolder('background-traces-');
    seen.clear();
    exporter.reset();
  });
  afterEach(async () => {
    for (const [name, listener] of Object.entries(channels)) unsubscribe(name, listener);
    await Promise.all(apps.splice(0).map((app) => app.close()));
  });

  it.each<[string, Pick<GroupSettings, 'auth' | 'engine'>, string]>([
    ['Raft over POST', { auth: 'none' }, 'served POST'],
    ['Raft over streams', { auth: sharedSecret('a-secret-for-tests') }, 'connect'],
    ['a log server', { auth: 'none', engine: memoryEngine(() => instrument('query')) }, 'query'],
  ])(
    'creates no spans for its background traffic (%s), while a span in an application hook starts a new trace',
    async (_, settings, typical) => {
      const members = await Promise.all(['a', 'b'].map(async (id) => ({ id, url: await freeUrl() })));
      for (const [name, listener] of Object.entries(channels)) subscribe(name, listener);

      for (const { id, url } of members) {
        const imports = [
          LeaderModule.forRoot({ ...settings, nodeId: id, members, dataDir: join(folder, id), metrics: false }),
        ];
        const app = await NestFactory.create(
          { module: class AppModule {}, imports, providers: [Hooks] },
          { logger: false, forceCloseConnections: true },
        );
        apps.push(app);
        (app.getHttpServer() as Server).on('request', ({ method, headers }: IncomingMessage) =>
          instrument(`served ${method}`, propagation.extract(ROOT_CONTEXT, headers)),
        );
        await tracer.startActiveSpan('start', () => app.listen(new URL(url).port, '127.0.0.1'));
      }
      while (!['hook', 'request', 'connect', 'served GET', typical].every((name) => seen.has(name))) await sleep(2);
      await provider.forceFlush();

      const spans = exporter.getFinishedSpans().map(({ name, parentSpanContext }) => [name, parentSpanContext]);
      expect(new Set(spans.map(String))).toEqual(new Set([String(['hook', undefined])]));
    },
  );
});

describe('the trace headers that are stored in the replicated log', () => {
  it('exclude OpenTelemetry baggage, whichever header names the propagator uses', () => {
    const propagator: TextMapPropagator = {
      inject: (from, carrier, setter) => {
        setter.set(carrier, 'x-trace', '1');
        for (const [name, { value }] of propagation.getBaggage(from)?.getAllEntries() ?? [])
          setter.set(carrier, `x-${name}`, value);
      },
      extract: (into) => into,
      fields: () => [],
    };
    propagation.disable();
    propagation.setGlobalPropagator(propagator);
    const withBaggage = propagation.setBaggage(ROOT_CONTEXT, propagation.createBaggage({ user: { value: 'ann' } }));

    const kept = tracer.startActiveSpan('request', {}, withBaggage, () => currentStorableTrace());

    expect(kept).toEqual({ 'x-trace': '1' });
  });

  it("exclude the baggage that a propagator derives from the span, as Sentry's does", () => {
    propagation.disable();
    propagation.setGlobalPropagator({
      inject: (_from, carrier, setter) => {
        setter.set(carrier, 'sentry-trace', '1');
        setter.set(carrier, 'baggage', 'sentry-user_id=ann');
      },
      extract: (into) => into,
      fields: () => [],
    });

    const kept = tracer.startActiveSpan('request', () => currentStorableTrace());

    expect(kept).toEqual({ 'sentry-trace': '1' });
  });
});
