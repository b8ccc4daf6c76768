import { expect, it } from '@jest/globals';

it('detects an SDK that was registered through version 1.9 of the OpenTelemetry API, as SDK 2 is', async () => {
  const registry = { version: '1.9.0', propagation: { fields: () => ['traceparent'] } };
  Reflect.set(globalThis, Symbol.for('opentelemetry.js.api.1'), registry);

  const { isTracing } = await import('./tracer.js');

  expect(isTracing).toBe(true);
});
