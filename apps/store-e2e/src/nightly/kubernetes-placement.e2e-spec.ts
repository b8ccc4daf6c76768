import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { ApiServer, hasApiServer } from '../kubernetes/api-server.js';
import type { Workload } from '../kubernetes/manifest.js';
import { namedBlock } from '../named-block.js';
import { until } from '../store-under-test.js';

interface Pod {
  readonly status: { readonly conditions?: readonly { readonly type: string }[] };
}

const manifest = await readFile(new URL('../../../../docs/kubernetes/store.yaml', import.meta.url), 'utf8');
const manifests = {
  'as it is': manifest,
  'with minDomains': manifest.replaceAll('# minDomains: 3', 'minDomains: 3'),
  'with nodeTaintsPolicy': manifest.replaceAll('# nodeTaintsPolicy: Honor', 'nodeTaintsPolicy: Honor'),
};

if (!hasApiServer)
  console.warn('NO KUBERNETES: placement is not tested here. conda-forge: kubernetes-server, kubernetes-client.');

(hasApiServer ? describe : describe.skip)('the Kubernetes scheduler', () => {
  let server: ApiServer;
  let pods: string;

  beforeAll(async () => {
    server = await ApiServer.start();
    pods = `/api/v1/namespaces/${server.namespace}/pods`;
    await server.run('kubectl create serviceaccount default');
    server.startScheduler();
  }, 300_000);
  afterEach(() => server.call('DELETE', `${pods}?gracePeriodSeconds=0`));
  afterAll(() => server?.stop());

  // The cluster only grows, so the cases are ordered by their number of nodes.
  it.each([
    [1, 'as it is', [3]],
    [1, 'with minDomains', [1]],
    [2, 'as it is', [2, 1]],
    [2, 'with minDomains', [1, 1]],
    [3, 'as it is', [1, 1, 1]],
    [3, 'with minDomains', [1, 1, 1]],
  ] as const)(
    'on %i nodes, with store.yaml %s, gives the nodes %j members of each group',
    async (nodeCount, variant, expected) => {
      for (let number = 1; number <= nodeCount; number++) await addNode(`node-${number}`);

      expect(await place(manifests[variant])).toEqual([expected, expected]);
    },
    300_000,
  );

  // A drain taints its node with `node.kubernetes.io/unschedulable`.
  it.each([
    [['node-role.kubernetes.io/control-plane'], 'as it is', [1, 1]],
    [['node-role.kubernetes.io/control-plane'], 'with nodeTaintsPolicy', [2, 1]],
    [['node-role.kubernetes.io/control-plane', 'other'], 'as it is', [1]],
    [['node-role.kubernetes.io/control-plane', 'other'], 'with nodeTaintsPolicy', [3]],
    [['node.kubernetes.io/unschedulable'], 'as it is', [1, 1]],
  ] as const)(
    'on 3 nodes of which some have the taints %j, with store.yaml %s, gives the others %j members of each group',
    async (keys, variant, expected) => {
      for (const number of [1, 2, 3]) await addNode(`node-${number}`);
      for (const number of [1, 2, 3]) await setTaint(`node-${number}`, keys[number - 1]);

      expect(await place(manifests[variant])).toEqual([expected, expected]);
    },
    300_000,
  );

  /** Resolves to the numbers of order replicas on the nodes that have any, and to those of the catalogs. */
  async function place(text: string): Promise<readonly (readonly number[])[]> {
    await createMembers(text);
    await until('the scheduler has decided on every pod', async () => {
      const { items } = await server.call<{ items: readonly Pod[] }>('GET', pods);
      return items.every(({ status }) => status.conditions?.some(({ type }) => type === 'PodScheduled'));
    });
    const { stdout } = await server.run(namedBlock('kubernetes-placement'));
    return ['order', 'catalog'].map((group) => {
      const nodes = [...stdout.matchAll(new RegExp(`^${group}-.* (node-\\d)`, 'gm'))].map(([, node]) => node);
      return [...new Set(nodes)].map((node) => nodes.filter((each) => each === node).length).sort((a, b) => b - a);
    });
  }

  /** The scheduler has seen the change once it has placed a pod that selects the label of the same update. */
  async function setTaint(name: string, key: string | undefined): Promise<void> {
    const labels = { update: randomUUID() };
    const taints = key === undefined ? null : [{ key, effect: 'NoSchedule' }];
    await server.call('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels }, spec: { taints } });
    await server.call('POST', '/api/v1/namespaces/default/pods', {
      metadata: { name: labels.update },
      spec: {
        nodeSelector: labels,
        tolerations: [{ operator: 'Exists' }],
        serviceAccountName: name,
        containers: [{ name, image: 'unused' }],
      },
    });
    await server.run(`kubectl wait --for=condition=PodScheduled pod/${labels.update} --namespace default --timeout=3m`);
  }

  async function addNode(name: string): Promise<void> {
    const metadata = { name, labels: { 'kubernetes.io/hostname': name } };
    const status = { allocatable: { cpu: '8', memory: '16Gi', pods: '100' } };
    const { items } = await server.call<{ items: readonly { metadata: { name: string } }[] }>('GET', '/api/v1/nodes');
    if (items.some((node) => node.metadata.name === name)) return;
    await server.call('POST', '/api/v1/nodes', { metadata, status });
    // A new node is tainted as not ready, and no kubelet will report otherwise.
    await server.call('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: null } });
    // The scheduler learns of a node asynchronously. It has done so once it has placed a pod there.
    const spec = { nodeSelector: metadata.labels, containers: [{ name, image: 'unused' }] };
    const probe = '/api/v1/namespaces/default/pods';
    await server.run(`kubectl create serviceaccount ${name} --namespace default`);
    await server.call('POST', probe, { metadata: { name }, spec: { ...spec, serviceAccountName: name } });
    await server.run(`kubectl wait --for=condition=PodScheduled pod/${name} --namespace default --timeout=3m`);
  }

  /** Creates the pods of the StatefulSets with empty folders for volumes, because this cluster provisions none. */
  async function createMembers(text: string): Promise<void> {
    const { stdout } = await server.run(`kubectl apply --dry-run=server -o json -f - <<'END'\n${text}END`);
    const { items } = JSON.parse(stdout) as { items: readonly Workload[] };
    for (const { metadata, spec } of items.filter(({ kind }) => kind === 'StatefulSet'))
      for (let number = 0; number < spec.replicas; number++)
        await server.call('POST', pods, {
          metadata: { ...spec.template.metadata, name: `${metadata.name}-${number}` },
          spec: { ...spec.template.spec, volumes: [{ name: 'data', emptyDir: {} }] },
        });
  }
});
