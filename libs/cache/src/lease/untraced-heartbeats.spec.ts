import { expect, it } from '@jest/globals';
import { context, propagation, ROOT_CONTEXT } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { TracerProvider } from '@opentelemetry/sdk-trace';

import type { HttpCaller } from '../calls/http-caller.js';
import { createSubscriberInMemory } from '../testing/callers-in-memory.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';

it('lease renewal requests record no tracing span, either in the subscribing cache or in the data owner', async () => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  const tracer = new TracerProvider().getTracer('instrumentation');
  const recorded: { readonly client: boolean; readonly server: boolean }[] = [];
  const owner: HttpCaller = {
    call: ({ headers = {} }) => {
      const server = tracer.startSpan('server', {}, propagation.extract(ROOT_CONTEXT, headers));
      recorded.push({ client: tracer.startSpan('client').isRecording(), server: server.isRecording() });
      return Promise.reject(new Error('the owner is down'));
    },
    close: () => Promise.resolve(),
  };
  const { lease } = createSubscriberInMemory(
    { name: 'frontend', subscriberId: 'a' },
    { scheduler: new ManualScheduler(), owner },
  );

  tracer.startActiveSpan('start', () => lease.start());
  await lease.stop();

  expect(recorded).toEqual([{ client: false, server: false }]);
});
