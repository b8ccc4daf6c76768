// The child process of `Shoppers`. It runs the client once for each request from its parent.
import type { FleetReport } from '@toystore/report';
import type { Samples, ShopperRequest, ShopperResponse, Workload } from './shoppers.js';

// The client is an application, so this tool runs its build and does not depend on its sources.
const clientUrl = new URL('../../../../../apps/client/dist/index.js', import.meta.url);
const client = import(clientUrl.href) as Promise<{ runFleet(options: object): Promise<FleetReport> }>;

/** More than one process can send. The limit is no higher, because planning the queries delays the first responses. */
const queriesPerSecondMax = 30_000;
/** The time for which a run without a time limit has enough queries, even at the highest rate. */
const openEndSeconds = 10;
const verificationMsMax = 60_000;

let stop = new AbortController();

async function shop({ prob, ...workload }: Workload, signal: AbortSignal): Promise<ShopperResponse> {
  const samples: Samples = { query: [], order: [], lookup: [] };
  const { runFleet } = await client;
  const { runs } = await runFleet({
    ...workload,
    probs: [prob],
    requests: Math.ceil(((workload.seconds ?? openEndSeconds) * queriesPerSecondMax) / workload.clients),
    restock: { kind: 'any' },
    onLatency: (kind: keyof Samples, ms: number) => samples[kind].push(ms),
    signal,
    wrapUpMs: verificationMsMax,
  });
  return runs[0] === undefined ? { error: 'The client reported no run.' } : { run: runs[0], samples };
}

process.on('disconnect', () => process.exit());
process.on('message', (request: ShopperRequest) => {
  if (request.kind === 'stop') return stop.abort();
  stop = new AbortController();
  void shop(request.workload, stop.signal)
    .catch((error: unknown) => ({ error: String(error) }))
    .then((response) => process.send?.(response));
});
