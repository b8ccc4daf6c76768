import { execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { RunningProgram } from '@toystore/harness';
import { until } from '../store-under-test.js';
import type { KubernetesObject } from './manifest.js';
import { type Pod, Pods, portOf } from './pods.js';

export const checkout = join(import.meta.dirname, '../../../../');

/** What the container image contributes to a pod, in addition to the manifest. */
export interface Image {
  /** The arguments for Node.js, used if the manifest specifies none. */
  readonly args?: readonly string[];
  readonly env?: (pod: Pod) => Readonly<Record<string, string>>;
}

/**
 * Runs the pods of a cluster as local processes. Each has its own loopback address, so it can use the exact ports of
 * its manifest. Its volume is a folder.
 */
export class LoopbackCluster {
  private readonly network = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  private readonly processes = new Map<Pod, RunningProgram>();
  private pods = this.podsOf([]);

  private constructor(
    private readonly folder: string,
    private readonly image: Image,
  ) {}

  /** Starts all pods as local processes, and resolves when all their Kubernetes probes succeed. */
  static async start(objects: readonly KubernetesObject[], image: Image = {}): Promise<LoopbackCluster> {
    const cluster = new LoopbackCluster(await mkdtemp(join(tmpdir(), 'kubernetes-pods-')), image);
    try {
      await cluster.installCommand();
      await cluster.replacePods(objects);
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  /** Returns the URLs of the pods behind a Service. */
  endpointsOf(service: string): readonly string[] {
    return this.pods.endpointsOf(service);
  }

  /** Runs a command in a pod's environment, like `kubectl exec`, and resolves to its output. */
  async exec(name: string, command: string): Promise<string> {
    const pod = this.pods.all.find((found) => found.name === name);
    if (pod === undefined) throw new Error(`There is no pod ${name}.`);
    return (await promisify(execFile)('sh', ['-c', command], { cwd: checkout, env: this.environmentOf(pod) })).stdout;
  }

  /** Defines a shell function `kubectl` that performs `exec` and `cp` on these pods, which takes a kubelet otherwise. */
  kubectlFunction(): string {
    const cases = this.pods.all.flatMap((pod) => {
      const env = Object.entries(this.environmentOf(pod)).map(([variable, value]) => `'${variable}=${value}'`);
      const run = `env -i ${env.join(' ')} "$@"`;
      return [
        ...[pod.name, `${pod.workload.kind.toLowerCase()}/${pod.workload.metadata.name}`].flatMap((target) => [
          `'exec ${target} -- '*) shift 3; ${run} </dev/null;;`,
          `'exec -i ${target} -- '*) shift 4; cat | ${run};;`,
        ]),
        ...(pod.container.volumeMounts ?? []).map(
          ({ mountPath }) => `'cp ${pod.name}:${mountPath} '*) cp -R ${this.volumeOf(pod.name)} "$3";;`,
        ),
      ];
    });
    return `kubectl() { case "$*" in\n${cases.join('\n')}\n*) return 1;; esac; }`;
  }

  volumeOf(pod: string): string {
    return join(this.folder, pod);
  }

  /** Kills all pods, starts those of `objects` on the same volumes, and resolves when their probes succeed. */
  async replacePods(objects: readonly KubernetesObject[]): Promise<void> {
    await Promise.all([...this.processes.values()].map((running) => running.end('SIGKILL')));
    this.pods = this.podsOf(objects);
    for (const pod of this.pods.all) await this.launch(pod);
    for (const pod of this.pods.all) await this.untilReady(pod);
  }

  async stop(): Promise<void> {
    await this.replacePods([]);
    await rm(this.folder, { recursive: true, force: true });
  }

  /** The image's `toystore` is a link to the lab. That file is not executable in a checkout, so a script starts it. */
  private async installCommand(): Promise<void> {
    const link = join(this.folder, 'toystore');
    await symlink(join(checkout, 'tools/lab/dist/main.js'), link);
    await mkdir(join(this.folder, 'bin'));
    const script = `#!/bin/sh\nTOYSTORE_IMAGE=1 exec node ${link} "$@"\n`;
    await writeFile(join(this.folder, 'bin/toystore'), script, { mode: 0o755 });
  }

  private podsOf(objects: readonly KubernetesObject[]): Pods {
    return new Pods(objects, (number) => `${this.network}.${number + 1}`);
  }

  private async launch(pod: Pod): Promise<void> {
    await mkdir(this.volumeOf(pod.name), { recursive: true });
    const args = pod.container.args ?? this.image.args ?? [];
    const env = this.environmentOf(pod);
    this.processes.set(pod, new RunningProgram(process.execPath, args, { cwd: checkout, env }));
  }

  private environmentOf(pod: Pod): NodeJS.ProcessEnv {
    const isVolume = (path: string): boolean =>
      (pod.container.volumeMounts ?? []).some(({ mountPath }) => mountPath === path);
    const env = Object.entries(this.pods.environmentOf(pod)).map(([variable, value]) => [
      variable,
      isVolume(value) ? this.volumeOf(pod.name) : value,
    ]);
    return {
      PATH: [join(this.folder, 'bin'), process.env['PATH']].join(delimiter),
      ...(Object.fromEntries(env) as NodeJS.ProcessEnv),
      // A real pod has its own network interfaces. These processes share them, so each binds to its own address.
      HOST: pod.address,
      ...this.image.env?.(pod),
    };
  }

  private async untilReady(pod: Pod): Promise<void> {
    const running = this.processes.get(pod) as RunningProgram;
    const { startupProbe, readinessProbe, livenessProbe } = pod.container;
    for (const { httpGet } of [startupProbe, readinessProbe, livenessProbe].filter((probe) => probe !== undefined)) {
      const url = `http://${pod.address}:${portOf(pod, httpGet.port)}${httpGet.path}`;
      const isUp = async (): Promise<boolean> => {
        if (!running.isRunning) throw new Error('Its process has ended.');
        return fetch(url).then(
          ({ ok }) => ok,
          () => false,
        );
      };
      try {
        await until(`${url} responds with success`, isUp, 180_000);
      } catch (cause) {
        throw new Error(`${pod.name} is not ready: ${running.output.slice(-2000)}`, { cause });
      }
    }
  }
}
