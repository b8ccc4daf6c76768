import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { copyFile, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { startStoreUnderTest, type StoreUnderTest, until } from '../store-under-test.js';
import { monitoringFolder } from '../monitoring/prometheus.js';

type Attributes = readonly { readonly key: string; readonly value: { readonly stringValue?: string } }[];

/** A span in OTLP's JSON encoding. */
interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly attributes: Attributes;
  readonly links: readonly { readonly spanId: string }[];
}

interface Export {
  readonly resourceSpans: readonly {
    resource: { attributes: Attributes };
    scopeSpans: readonly { spans: readonly Span[] }[];
  }[];
}

/** The encoding omits a list that is empty. */
const emptyLists = { attributes: [], links: [] };

const spans: Span[] = [];
const collector = createServer((request, response) => {
  let body = '';
  request.on('data', (chunk: Buffer) => (body += chunk.toString()));
  request.on('end', () => {
    for (const { resource, scopeSpans } of (JSON.parse(body) as Export).resourceSpans) {
      const service = resource.attributes.find(({ key }) => key === 'service.name')?.value.stringValue;
      for (const span of scopeSpans.flatMap((scope) => scope.spans))
        spans.push({ ...emptyLists, ...span, name: `${service} ${span.name}` });
    }
    response.end('{}');
  });
});

const toLeader = ['frontend POST /orders', 'frontend POST /orders', 'order POST /orders'];
const toCatalog = [...toLeader, 'order sell', 'order POST /sales', 'catalog POST /sales'];
const spanPaths = [
  [...toCatalog, 'catalog propose catalog'],
  [...toCatalog, 'catalog DELETE /cache/:collection/:key', 'frontend DELETE /cache/:collection/:key'],
  [...toLeader, 'order record', 'order propose orders'],
];

const recipe = join(monitoringFolder, 'tracing.mjs');

function startTracedStore(preloaded: string, variables: Record<string, string> = {}): Promise<StoreUnderTest> {
  const env = {
    NODE_OPTIONS: `--import ${pathToFileURL(preloaded).href}`,
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
    ...variables,
  };
  return startStoreUnderTest({ stock: 1_000_000, env });
}

let tested: StoreUnderTest;
beforeAll(async () => {
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  tested = await startTracedStore(recipe);
});
afterAll(async () => {
  await tested.stop();
  collector.close();
});

/** Sends an order with a new `traceparent` header, and resolves to the parent span id in that header. */
async function order({ store } = tested, traceFlags = '01'): Promise<string> {
  const spanId = randomBytes(8).toString('hex');
  const headers = { 'content-type': 'application/json', traceparent: `00-${spanId}${spanId}-${spanId}-${traceFlags}` };
  await (await fetch(`${store.url}/orders`, { method: 'POST', headers, body: '{"name":"tux","quantity":1}' })).text();
  return spanId;
}

function leadsThrough(spanId: string, [name, ...further]: readonly string[]): boolean {
  if (name === undefined) return true;
  return spans.some(
    (span) =>
      span.parentSpanId === spanId &&
      span.name === name &&
      [span, ...span.links].some((next) => leadsThrough(next.spanId, further)),
  );
}

const isWhole = (spanId: string): boolean => spanPaths.every((path) => leadsThrough(spanId, path));
const traceOf = (spanId: string): Span[] => spans.filter(({ traceId }) => traceId.startsWith(spanId));

// The test repeats orders until one produces the expected trace. The persistent streams between services open only on
// first use, and a frontend whose cache lease expired during a machine stall receives no invalidation.
it('an order produces a single OpenTelemetry trace across the frontend, the order service and the catalog', async () => {
  const orders: string[] = [];
  const streamedIn = (spanId: string): Span[] =>
    traceOf(spanId).filter(({ attributes }) =>
      attributes.some(({ value }) => value.stringValue === 'quorumkit-stream'),
    );

  await until('a whole trace has arrived', async () => {
    orders.push(await order());
    return orders.some((spanId) => isWhole(spanId) && streamedIn(spanId).length === 3 && traceOf(spanId).length === 11);
  });

  expect(spans.filter(({ name }) => /\/(leader|raft|subscribers|health)/.test(name))).toEqual([]);
});

it('each order in a batch has its own OpenTelemetry trace, which links to the spans that the batch shares', async () => {
  const rounds: string[][] = [];
  const sharesSale = (spanId: string): boolean =>
    traceOf(spanId).some(({ name, links }) => name === 'order sell' && links.length === 1);

  await until('the traces of a whole batch have arrived', async () => {
    rounds.push(await Promise.all(Array.from({ length: 8 }, () => order())));
    return rounds.some((orders) => orders.every(isWhole) && orders.some(sharesSale));
  });
});

it('a copy of tracing.mjs with the newest packages that it imports samples as OTEL_TRACES_SAMPLER says', async () => {
  const folder = await mkdtempDisposable(join(tmpdir(), 'toystore-tracing-'));
  const copy = join(folder.path, 'tracing.mjs');
  let sampling: StoreUnderTest | undefined;
  try {
    await copyFile(recipe, copy);
    await writeFile(join(folder.path, 'package.json'), '{}');
    const packages = (await readFile(copy, 'utf8')).match(/(?<=import\(')[^']+/g) ?? [];
    await promisify(execFile)('npm', ['install', '--ignore-scripts', ...packages], { cwd: folder.path });
    sampling = await startTracedStore(copy, { OTEL_TRACES_SAMPLER: 'traceidratio', OTEL_TRACES_SAMPLER_ARG: '1' });
    const orders: string[] = [];

    await until('an order that its client did not sample has a whole trace', async () => {
      orders.push(await order(sampling, '00'));
      return orders.some(isWhole);
    });
  } finally {
    await sampling?.stop();
    await folder.remove();
  }
});
