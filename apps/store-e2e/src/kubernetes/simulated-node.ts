import { until } from '../store-under-test.js';
import type { ApiServer } from './api-server.js';
import type { Container } from './manifest.js';

interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName?: string; readonly containers: readonly [Container] };
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

interface Controlled<Status> {
  readonly metadata: { readonly name: string; readonly generation: number };
  readonly spec: { readonly replicas?: number };
  readonly status: Partial<Status> & { readonly observedGeneration?: number };
}

type StatefulSet = Controlled<{ readyReplicas: number; updatedReplicas: number; updateRevision: string }>;
type Budget = Controlled<{ currentHealthy: number; disruptedPods: Readonly<Record<string, string>> }>;

export interface Deletion {
  readonly pod: string;
  readonly atSeconds: number;
  /** How many other pods of the same StatefulSet were ready when this pod was deleted. */
  readonly othersReady: number;
}

/**
 * The pods report that they became ready so long ago that `minReadySeconds` has no effect, as in an update of
 * `Parallel` pods before Kubernetes 1.34.
 */
const lastTransitionTime = '2020-01-01T00:00:00Z';
const stepSeconds = 5;

/**
 * Stands in for the scheduler and the kubelet, on a virtual clock. It runs no containers: a pod is ready as soon as the
 * initial delay of its readiness probe has passed. Each StatefulSet must have the same name as its PodDisruptionBudget
 * and its `app` label.
 */
export class SimulatedNode {
  /** The names of the pods whose readiness probe fails. */
  readonly failing = new Set<string>();
  readonly deletions: Deletion[] = [];
  private nowSeconds = 0;
  /** The virtual time at which each pod started, keyed by the pod's uid. */
  private readonly startedAtSeconds = new Map<string, number>();

  constructor(private readonly server: ApiServer) {}

  /** Advances the clock and waits for the controllers to react. Returns whether all pods are updated and ready. */
  async advance(seconds: number): Promise<boolean> {
    this.nowSeconds += seconds;
    let isUpdated = false;
    await until('the controllers have seen every pod', async () => {
      // Read the statuses before the pods. A Kubernetes controller writes its status after it has changed the pods, so
      // the pod list is then at least as recent as the statuses.
      const sets = await this.list<StatefulSet>('apis/apps/v1', 'statefulsets');
      const budgets = await this.list<Budget>('apis/policy/v1', 'poddisruptionbudgets');
      const pods = await this.list<Pod>('api/v1', 'pods?fieldSelector=status.phase!=Failed,status.phase!=Succeeded');
      const settled = await Promise.all(pods.map((pod) => this.sync(pod, pods)));
      isUpdated = pods.every(isReady) && sets.every(({ spec, status }) => status.updatedReplicas === spec.replicas);
      return settled.every(Boolean) && sets.every((set) => isObserved(set, pods, budgets));
    });
    return isUpdated;
  }

  async runUntilUpdated(): Promise<void> {
    if (await this.advance(0)) return;
    await until('all pods are updated and ready', () => this.advance(stepSeconds));
  }

  /**
   * Binds the pod to the node, deletes it or updates its readiness, as needed. Resolves to true if nothing was needed.
   */
  private async sync(pod: Pod, pods: readonly Pod[]): Promise<boolean> {
    const { name, uid, labels, deletionTimestamp } = pod.metadata;
    const path = `/api/v1/namespaces/${this.server.namespace}/pods/${name}`;
    if (pod.spec.nodeName === undefined) {
      this.startedAtSeconds.set(uid, this.nowSeconds);
      await this.server.call('POST', `${path}/binding`, { metadata: { name }, target: { name: 'node' } });
      return false;
    }
    if (deletionTimestamp !== undefined) {
      // Wait until the disruption budget has seen the termination. Otherwise it would count the next pod of this name
      // as evicted, for two minutes.
      const budgets = await this.list<Budget>('apis/policy/v1', 'poddisruptionbudgets');
      if (budgets.some(({ status }) => status.disruptedPods?.[name] !== undefined)) return false;
      const others = pods.filter((other) => other !== pod && other.metadata.labels['app'] === labels['app']);
      this.deletions.push({ pod: name, atSeconds: this.nowSeconds, othersReady: others.filter(isReady).length });
      await this.server.call('DELETE', `${path}?gracePeriodSeconds=0`);
      return false;
    }
    const { initialDelaySeconds = 0 } = pod.spec.containers[0].readinessProbe ?? {};
    const ageSeconds = this.nowSeconds - (this.startedAtSeconds.get(uid) ?? 0);
    const passes = ageSeconds >= initialDelaySeconds && !this.failing.has(name);
    if (passes === isReady(pod)) return true;
    const conditions = [{ type: 'Ready', status: passes ? 'True' : 'False', lastTransitionTime }];
    await this.server.call('PATCH', `${path}/status`, { status: { phase: 'Running', conditions } });
    return false;
  }

  private async list<T>(api: string, resource: string): Promise<readonly T[]> {
    const path = `/${api}/namespaces/${this.server.namespace}/${resource}`;
    return (await this.server.call<{ items: readonly T[] }>('GET', path)).items;
  }
}

function isReady({ metadata, status }: Pod): boolean {
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' && metadata.deletionTimestamp === undefined;
}

/** Whether the StatefulSet has all its pods, and both its own status and that of its disruption budget reflect them. */
function isObserved({ metadata, spec, status }: StatefulSet, all: readonly Pod[], budgets: readonly Budget[]): boolean {
  const pods = all.filter((pod) => pod.metadata.labels['app'] === metadata.name);
  const updated = pods.filter((pod) => pod.metadata.labels['controller-revision-hash'] === status.updateRevision);
  const readyCount = pods.filter(isReady).length;
  const budget = budgets.find((found) => found.metadata.name === metadata.name);
  return (
    pods.length === spec.replicas &&
    status.observedGeneration === metadata.generation &&
    (status.readyReplicas ?? 0) === readyCount &&
    (status.updatedReplicas ?? 0) === updated.length &&
    budget?.status.observedGeneration === budget?.metadata.generation &&
    budget?.status.currentHealthy === readyCount
  );
}
