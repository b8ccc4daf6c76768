import type { Container, KubernetesObject, Service, Workload } from './manifest.js';

export interface Pod {
  readonly name: string;
  readonly address: string;
  readonly workload: Workload;
  readonly container: Container;
}

/** Computes the pods that a cluster would run for these objects, with their environment variables and DNS names. */
export class Pods {
  readonly all: readonly Pod[];

  /** @param addressOf - Returns the IP address for a pod's position in `all`. */
  constructor(
    private readonly objects: readonly KubernetesObject[],
    addressOf: (number: number) => string,
  ) {
    const named = this.workloads().flatMap((workload) =>
      Array.from({ length: workload.spec.replicas }, (_, number) => ({
        name: `${workload.metadata.name}-${number}`,
        workload,
        container: workload.spec.template.spec.containers[0],
      })),
    );
    this.all = named.map((pod, number) => ({ ...pod, address: addressOf(number) }));
  }

  /** Returns the URLs of the pods behind a Service. */
  endpointsOf(name: string): readonly string[] {
    const { selector, ports } = this.service(name).spec;
    return this.all
      .filter(({ workload }) => matches(workload, selector))
      .map((pod) => `http://${pod.address}:${portOf(pod, ports[0].targetPort)}`);
  }

  /** Evaluates a pod's environment variables in order, and replaces the DNS names of pods with their addresses. */
  environmentOf({ name, address, container }: Pod): Readonly<Record<string, string>> {
    const fields: Readonly<Record<string, string>> = { 'metadata.name': name, 'status.podIP': address };
    const env: Record<string, string> = {};
    for (const { configMapRef } of container.envFrom ?? [])
      Object.assign(env, this.dataOf('ConfigMap', configMapRef.name));
    for (const { name: variable, value = '', valueFrom } of container.env) {
      const { fieldRef, configMapKeyRef, secretKeyRef } = valueFrom ?? {};
      const found =
        (fieldRef && fields[fieldRef.fieldPath]) ??
        (configMapKeyRef && this.dataOf('ConfigMap', configMapKeyRef.name)[configMapKeyRef.key]) ??
        (secretKeyRef && this.dataOf('Secret', secretKeyRef.name)[secretKeyRef.key]) ??
        (valueFrom ? undefined : value.replaceAll(/\$\((\w+)\)/g, (_, earlier: string) => env[earlier] ?? ''));
      if (found === undefined) throw new Error(`${name}: the value of ${variable} cannot be resolved.`);
      env[variable] = found;
    }
    const resolved = Object.entries(env).map(([variable, text]) => [variable, this.resolved(text)]);
    return Object.fromEntries(resolved) as Record<string, string>;
  }

  private resolved(text: string): string {
    return text.replaceAll(/(?<=\/\/)([\w-]+)\.([\w-]+)(?=:\d)/g, (_, pod: string, service: string) =>
      this.lookUp(pod, service),
    );
  }

  /** Resolves a name as the cluster's DNS does: the pods of a StatefulSet have names under its headless Service. */
  private lookUp(name: string, serviceName: string): string {
    const { clusterIP, selector } = this.service(serviceName).spec;
    const found = this.all.find(
      (pod) => pod.name === name && pod.workload.spec.serviceName === serviceName && matches(pod.workload, selector),
    );
    if (clusterIP === 'None' && found !== undefined) return found.address;
    throw new Error(`No pod is called ${name}.${serviceName} in the cluster.`);
  }

  private workloads(): readonly Workload[] {
    return this.objects.filter(
      (object): object is Workload => object.kind === 'StatefulSet' || object.kind === 'Deployment',
    );
  }

  private service(name: string): Service {
    const isWanted = (object: KubernetesObject): object is Service =>
      object.kind === 'Service' && object.metadata.name === name;
    const found = this.objects.find(isWanted);
    if (found === undefined) throw new Error(`There is no Service ${name}.`);
    return found;
  }

  private dataOf(kind: 'ConfigMap' | 'Secret', name: string): Readonly<Record<string, string>> {
    const found = this.objects.find((object) => object.kind === kind && object.metadata.name === name);
    if (found?.kind === 'ConfigMap') return found.data;
    if (found?.kind !== 'Secret') throw new Error(`There is no ${kind} ${name}.`);
    const texts = Object.entries(found.data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]);
    return Object.fromEntries(texts) as Record<string, string>;
  }
}

export function portOf({ name, container }: Pod, port: number | string): number {
  const found = typeof port === 'number' ? port : container.ports.find((named) => named.name === port)?.containerPort;
  if (found === undefined) throw new Error(`${name} has no port ${port}.`);
  return found;
}

function matches({ spec }: Workload, selector: Readonly<Record<string, string>>): boolean {
  return Object.entries(selector).every(([label, value]) => spec.template.metadata.labels[label] === value);
}
