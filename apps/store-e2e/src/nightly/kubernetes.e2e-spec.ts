import { randomUUID } from 'node:crypto';
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { backupScript, backupsIn, modeOf } from '../backup-script.js';
import { ApiServer, hasApiServer } from '../kubernetes/api-server.js';
import { checkout, LoopbackCluster } from '../kubernetes/loopback-cluster.js';
import type { KubernetesObject, Workload } from '../kubernetes/manifest.js';
import { SimulatedNode } from '../kubernetes/simulated-node.js';
import { namedBlock, pageWith } from '../named-block.js';
import { StallTolerantClient } from '../stall-tolerant-client.js';
import { until } from '../store-under-test.js';

/** Matches the manual's commands that need only the API server. Its other commands need nodes or Docker. */
const needsNoNode = /^kubectl (create|apply|rollout restart) /;
/** Matches commands that run inside a pod. */
const inPod = /^kubectl exec deployment\/frontend -- (.*)$/;
/** The time that a process needs to shut down after its jobs have ended. */
const closingSeconds = 5;
const storeBlock = (name: string): string => namedBlock(`kubernetes-${name}`);

const isPossible = hasApiServer && hasPostgres;
if (!isPossible)
  console.warn(
    'NO KUBERNETES: the manifests are not tested here. conda-forge: kubernetes-server, kubernetes-client; Debian: postgresql, etcd-server.',
  );

(isPossible ? describe : describe.skip)('a Kubernetes cluster set up as the manual describes', () => {
  let commands: readonly string[];
  let server: ApiServer;
  /** What each command printed to stderr. */
  const warnings = new Map<string, string>();

  beforeAll(async () => {
    const blocks = [
      ...['install', 'update'].map(storeBlock),
      ...['secret', 'postgres', 'members'].map((name) => namedBlock(`kubernetes-${name}`)),
    ];
    const inline = [...pageWith('kubernetes-install').matchAll(/`(kubectl [^`]+)`/g)].map(
      ([, command = '']) => command,
    );
    if (!inline.some((command) => needsNoNode.test(command)))
      throw new Error('The page on Kubernetes has no inline command to run. Read the page to which they have moved.');
    commands = [...blocks.flatMap((block) => block.split('\n')), ...inline];
    server = await ApiServer.start();
    for (const command of new Set(commands.filter((line) => needsNoNode.test(line))))
      warnings.set(command, (await server.run(command, checkout)).stderr);
  }, 300_000);
  afterAll(() => server?.stop());

  it.each(['store', 'members', 'postgres'])('accepts %s.yaml without a warning', (manifest) => {
    expect(warnings.get(`kubectl apply -f docs/kubernetes/${manifest}.yaml`)).toBe('');
  });

  it('runs the toy store, which takes orders at every frontend and reports its status', async () => {
    const cluster = await LoopbackCluster.start(await objectsOf('store'));
    try {
      const orders: unknown[] = [];
      for (const baseUrl of cluster.endpointsOf('frontend')) orders.push(await placeOrder(baseUrl, baseUrl));
      const podCommands = commands.flatMap((command) => inPod.exec(command)?.[1] ?? []);
      const outputs: string[] = [];
      for (const command of podCommands) outputs.push(await cluster.exec('frontend-0', command));

      expect(orders).toMatchObject([{ orderNumber: 0 }, { orderNumber: 1 }]);
      expect(outputs).toEqual([
        expect.stringMatching(/catalog-0[^]*catalog-1[^]*catalog-2[^]*order-0[^]*order-1[^]*order-2/),
        expect.stringContaining('Every invariant holds: 2 orders on 3 replicas'),
      ]);
    } finally {
      await cluster.stop();
    }
  }, 300_000);

  it('imports and corrects toys, and takes the backup that precedes an upgrade', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'kubernetes-toys-'));
    const cluster = await LoopbackCluster.start(await objectsOf('store'));
    const follow = (step: string): Promise<unknown> => {
      const script = backupScript(`kubernetes-${step}`, folder).replace('toys.csv', join(folder, 'toys.csv'));
      return server.run(`${cluster.kubectlFunction()}\n${script}`, checkout);
    };
    try {
      await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\nrobot,3,10.00\n');

      await follow('toys');
      await follow('backup');

      const toys = await cluster.exec('frontend-0', 'toystore toys export -');
      expect(toys).toContain('robot,3,10.00');
      expect(toys).toContain('tux,40,19.99');
      expect(toys).not.toContain('fox');
      const [backup = ''] = backupsIn(folder);
      expect(await readFile(backup, 'utf8')).toContain('robot');
      expect(modeOf(backup)).toBe(0o600);
    } finally {
      await cluster.stop();
      await rm(folder, { recursive: true, force: true });
    }
  }, 300_000);

  it.each([
    ['members', 3],
    ['postgres', 2],
  ])(
    'runs the example application of %s.yaml, whose pods all forward requests to the same leader',
    async (manifest, size) => {
      const database = manifest === 'postgres' ? await startPostgres() : undefined;
      const cluster = await LoopbackCluster.start(await objectsOf(manifest), {
        args: ['apps/store-e2e/dist/kubernetes/app.js'],
        // In a real cluster, the default node id is the host name, which is the pod's name.
        env: ({ name }) => ({ LEADER_NODE_ID: name, ...(database && { DATABASE_URL: database.url }) }),
      });
      try {
        const urls = cluster.endpointsOf('app');

        expect(urls).toHaveLength(size);
        await until("every pod returns the leader's response", async () => {
          const outputs = await Promise.all(urls.map(async (url) => (await fetch(`${url}/leader`)).text()));
          return new Set(outputs).size === 1 && outputs[0]?.includes('"leads":true') === true;
        });
      } finally {
        await cluster.stop();
        await database?.dispose();
      }
    },
    300_000,
  );

  it.each(['members', 'postgres'])(
    'gives a pod of %s.yaml a termination grace period longer than the time that shutdown waits for running jobs',
    async (manifest) => {
      const jobs = await readFile(join(checkout, 'libs/leader/src/jobs/nest/scheduled-jobs.ts'), 'utf8');
      const jobsSeconds = Number(/const shutdownWaitMs = ([\d_]+);/.exec(jobs)?.[1]?.replaceAll('_', '')) / 1000;
      const workload = (await objectsOf(manifest)).find(({ kind }) => kind === 'StatefulSet' || kind === 'Deployment');
      const { containers, terminationGracePeriodSeconds } = (workload as Workload).spec.template.spec;

      const afterSigtermSeconds = terminationGracePeriodSeconds - (containers[0].lifecycle?.preStop.sleep.seconds ?? 0);

      expect(afterSigtermSeconds).toBeGreaterThanOrEqual(jobsSeconds + closingSeconds);
    },
  );

  describe('with the controller manager', () => {
    /** The TTL of the records of CoreDNS, as clusters configure it. */
    const dnsSeconds = 30;
    let node: SimulatedNode;

    beforeAll(() => {
      server.startControllers();
      node = new SimulatedNode(server);
    });
    beforeEach(async () => {
      node.failing.clear();
      await node.runUntilUpdated();
      node.deletions.length = 0;
    }, 120_000);

    it.each(['order', 'catalog', 'app'])(
      "replaces the pods of %s more than one DNS TTL apart in a rolling update, because DNS may still return a replaced pod's old address",
      async (name) => {
        await changeTemplate(name);
        await node.runUntilUpdated();

        const [first = 0, second = 0, third = 0] = node.deletions.map(({ atSeconds }) => atSeconds);
        expect(node.deletions).toMatchObject(
          [2, 1, 0].map((ordinal) => ({ pod: `${name}-${ordinal}`, othersReady: 2 })),
        );
        expect(Math.min(second - first, third - second)).toBeGreaterThan(dnsSeconds);
      },
    );

    it('rejects the eviction of a second pod while DNS may still return the old address of the first evicted pod', async () => {
      await evict('catalog-2');
      await node.advance(0);
      await node.advance(dnsSeconds);

      await expect(evict('catalog-1')).rejects.toThrow('disruption budget');
    });

    it("fails the manual's pre-update check (kubectl wait) while a pod is down, because a rolling update would then take down a second pod", async () => {
      const check = `${/^kubectl wait .*(?= &&$)/m.exec(storeBlock('update'))?.[0]} --timeout=0`;
      await server.run(check);
      node.failing.add('order-0');
      await node.advance(0);

      await expect(server.run(check)).rejects.toThrow('statefulsets/order');
      await changeTemplate('order');
      await node.advance(0);
      expect(node.deletions).toMatchObject([{ pod: 'order-2', othersReady: 1 }]);
    });

    it('keeps a majority of pods ready when pods are updated by eviction while one pod is down', async () => {
      const [patch = '', loop = ''] = [/^kubectl patch .*/m, /^for pod in .*?^done/ms].map(
        (pattern) => pattern.exec(storeBlock('eviction'))?.[0],
      );
      await server.run(patch);
      await server.run('kubectl apply -f docs/kubernetes/store.yaml', checkout);
      node.failing.add('order-0');
      await changeTemplate('order');
      await node.advance(0);

      await expect(evict('order-2')).rejects.toThrow('disruption budget');
      node.failing.clear();
      await Promise.all([
        // The documented loop retries forever, so this version exits once the test has stopped the API server.
        server.run(
          `NAMESPACE=${server.namespace}; ${loop.replace('sleep 2', '[ -f "$KUBECONFIG" ] || exit 1; sleep 0.2')}`,
        ),
        node.runUntilUpdated(),
      ]);
      expect(node.deletions).toMatchObject([2, 1, 0].map((ordinal) => ({ pod: `order-${ordinal}`, othersReady: 2 })));
    });

    it('backs up the store, exports its last volumes after the loss of two nodes, and restores the backup', async () => {
      const folder = await mkdtemp(join(tmpdir(), 'kubernetes-backup-'));
      const manifest = await objectsOf('store');
      const cluster = await LoopbackCluster.start(manifest);
      const script = (step: string): string => backupScript(`kubernetes-${step}`, folder);
      const inPods = async (step: string): Promise<string> =>
        (await server.run(`${cluster.kubectlFunction()}\n${script(step)}`, checkout)).stdout;
      const sell = (key: string): Promise<unknown> => placeOrder(cluster.endpointsOf('frontend')[0] ?? '', key);
      try {
        await sell('saved');
        await inPods('backup');
        await sell('lost');
        await cluster.exec('frontend-0', 'toystore verify');
        const copy = join(cluster.volumeOf('order-0'), 'orders.csv');
        await until('the order is in the CSV copy', async () => (await readFile(copy, 'utf8')).includes('\n1,tux,'));
        await cluster.replacePods([]);
        for (const pod of ['order-1', 'order-2', 'catalog-0', 'catalog-2'])
          await rm(cluster.volumeOf(pod), { recursive: true });
        await leaveEndedFrontends(manifest.find(({ kind }) => kind === 'Deployment') as Workload);

        await runWithNode(script('stop'));
        await cluster.replacePods(await objectsOf('store'));
        expect(await inPods('export')).toContain('has 2 orders');
        await copyFile(backupsIn(folder)[0] ?? '', join(folder, 'shop.toystore'));
        await expect(inPods('import')).rejects.toThrow(copy);
        await inPods('accept-loss');
        const archive = /are now in (\S+)\./.exec(await inPods('import'))?.[1] ?? '';
        await runWithNode(script('start'));
        const restored = await objectsOf('store');
        expect(restored).toMatchObject(manifest.map((object) => ('spec' in object ? { spec: object.spec } : {})));
        await cluster.replacePods(restored);

        expect(await inPods('verify')).toContain('Every invariant holds: 1 order on 3 replicas');
        expect([await sell('new'), await sell('saved')]).toMatchObject([{ orderNumber: 1 }, { orderNumber: 0 }]);
        expect(await cluster.exec('order-0', `cat ${archive}/orders-*.csv`)).toContain('\n1,tux,');
      } finally {
        await cluster.stop();
        await rm(folder, { recursive: true, force: true });
      }
    }, 900_000);

    /** The pods that a node evicts or shuts down stay listed, even after their Deployment is scaled to zero. */
    async function leaveEndedFrontends({ spec }: Workload): Promise<void> {
      const pods = `/api/v1/namespaces/${server.namespace}/pods`;
      for (const phase of ['Failed', 'Succeeded']) {
        const name = `frontend-${phase.toLowerCase()}`;
        await server.call('POST', pods, { metadata: { name, labels: { app: 'frontend' } }, spec: spec.template.spec });
        await server.call('PATCH', `${pods}/${name}/status`, { status: { phase } });
      }
    }

    /** Runs a script that waits for pods, while the node starts and removes them. */
    async function runWithNode(script: string): Promise<void> {
      let hasEnded = false;
      await Promise.all([
        server.run(script, checkout).finally(() => (hasEnded = true)),
        until('the script has ended', () => node.advance(dnsSeconds).then(() => hasEnded), 240_000),
      ]);
    }

    function changeTemplate(name: string): Promise<unknown> {
      const template = { metadata: { annotations: { release: randomUUID() } } };
      return server.call('PATCH', `/apis/apps/v1/namespaces/${server.namespace}/statefulsets/${name}`, {
        spec: { template },
      });
    }

    function evict(name: string): Promise<unknown> {
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
      return server.call('POST', `/api/v1/namespaces/${server.namespace}/pods/${name}/eviction`, eviction);
    }
  });

  /** Returns the manifest's objects and all secrets as the API server stores them, with defaults filled in. */
  async function objectsOf(manifest: string): Promise<readonly KubernetesObject[]> {
    const lists = await Promise.all(
      [`-f docs/kubernetes/${manifest}.yaml`, 'secrets'].map((what) =>
        server.run(`kubectl get ${what} -o json`, checkout),
      ),
    );
    return lists.flatMap(({ stdout }) => (JSON.parse(stdout) as { items: KubernetesObject[] }).items);
  }
});

async function placeOrder(baseUrl: string, key: string): Promise<unknown> {
  const transport = new UndiciTransport({ baseUrl, receiver: 'store', connections: 1 });
  const shop = new StallTolerantClient(transport, { sessionId: 'kubernetes' });
  return shop.placeOrder({ name: 'tux', quantity: 1, key, deadlineMs: 20_000 }).finally(() => transport.close());
}
