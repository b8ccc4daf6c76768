import { execFile, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { MachineNetwork } from '../three-machines/network-namespaces.js';
import { until } from '../store-under-test.js';

const run = promisify(execFile);

const outputBytesMax = 64 * 1024 * 1024;
/**
 * Podman's API service exits after this time without a request. It receives none during the build and the first test.
 */
const idleSecondsMax = 2400;
/** Resource limits that a container can be granted even if the engine itself runs in a container. */
export const ulimits = { nofile: { soft: 1024, hard: 4096 }, nproc: { soft: 1024, hard: 4096 } };

/** Whether Podman, runc and Docker Compose are installed. Compose uses Podman as its engine. */
export async function canRunContainers(): Promise<boolean> {
  const programs = ['podman', 'runc', 'docker-compose'].map((program) => run(program, ['--version']));
  return (await Promise.allSettled(programs)).every(({ status }) => status === 'fulfilled');
}

/**
 * A Podman instance that keeps its images, containers and settings in one folder, and runs on a machine of the test
 * network. A container uses that machine's network, unless Compose gives it a bridge network, which needs netavark,
 * aardvark-dns and iptables.
 */
export class ContainerEngine {
  private constructor(
    private readonly network: MachineNetwork,
    private readonly machine: number,
    private readonly folder: string,
    private readonly service: ChildProcess,
    private readonly env: NodeJS.ProcessEnv,
  ) {}

  static async on(network: MachineNetwork, machine: number, folder: string): Promise<ContainerEngine> {
    await mkdir(folder, { recursive: true });
    const limits = Object.entries(ulimits).map(([name, { soft, hard }]) => `"${name}=${soft}:${hard}"`);
    await writeFile(
      join(folder, 'containers.conf'),
      `[containers]\nnetns = "host"\ndefault_ulimits = [${limits.join(', ')}]\n` +
        '[engine]\nruntime = "runc"\ncgroup_manager = "cgroupfs"\nevents_logger = "file"\n' +
        `[network]\nnetwork_backend = "netavark"\nnetwork_config_dir = "${folder}/networks"\n`,
    );
    const socket = `unix://${folder}/engine.sock`;
    const env = {
      ...process.env,
      CONTAINERS_CONF: join(folder, 'containers.conf'),
      CONTAINERS_STORAGE_CONF: join(folder, 'storage.conf'),
      DOCKER_HOST: socket,
    };
    const storage = `[storage]\ngraphroot = "${folder}/storage"\nrunroot = "${folder}/run"\n`;
    await writeFile(join(folder, 'storage.conf'), storage);
    // Podman detects a working storage driver, but the configuration file must then name it.
    const { stdout: driver } = await run('podman', ['info', '--format', '{{.Store.GraphDriverName}}'], { env });
    await writeFile(join(folder, 'storage.conf'), `${storage}driver = "${driver.trim()}"\n`);
    const serve = ['podman', 'system', 'service', `--time=${idleSecondsMax}`, socket];
    const service = network.spawn(machine, serve, { cwd: folder, env });
    const engine = new ContainerEngine(network, machine, folder, service, env);
    await until('the container engine responds', () =>
      engine.compose([], 'ls').then(
        () => true,
        () => false,
      ),
    );
    return engine;
  }

  /** Builds the repository's image on a base image that is made from this machine's own programs. */
  async build(name: string, checkout: string): Promise<void> {
    await run('sh', [join(import.meta.dirname, 'make-base-image.sh')], { env: this.env });
    const base = ['--build-arg=NODE_IMAGE=localhost/base', '--build-arg=BASE_IMAGE=localhost/slim'];
    const args = ['build', '--isolation=chroot', '--layers=false', ...base, '--tag', name, checkout];
    // The build runs on the host network, because npm cannot reach a registry from the test network.
    await run('podman', args, { env: this.env, maxBuffer: outputBytesMax });
  }

  async podman(...args: readonly string[]): Promise<string> {
    const [program, ...there] = this.network.commandOn(this.machine, ['podman', ...args]);
    const { stdout } = await run(program, there, { env: this.env, maxBuffer: outputBytesMax });
    return stdout;
  }

  /** Writes a Compose override file that puts the services on the machine's network, and returns its path. */
  async networkOverride(services: readonly string[]): Promise<string> {
    const shared = { network_mode: 'host', extra_hosts: services.map((name) => `${name}:127.0.0.1`), ulimits };
    const path = join(this.folder, `${services.join('-')}.json`);
    await writeFile(path, JSON.stringify({ services: Object.fromEntries(services.map((name) => [name, shared])) }));
    return path;
  }

  async compose(files: readonly string[], ...args: readonly string[]): Promise<string> {
    const { stdout } = await run('docker-compose', [...files.flatMap((file) => ['-f', file]), ...args], {
      env: this.env,
    });
    return stdout;
  }

  /** Runs a shell script on the machine. Its `docker` is this engine, and its `docker compose` reads these files. */
  async shell(script: string, cwd: string, files: readonly string[] = []): Promise<string> {
    const compose = ['docker-compose', ...files.flatMap((file) => ['-f', file])].join(' ');
    const docker = `docker() { if [ "$1" = compose ]; then shift; ${compose} "$@"; else podman "$@"; fi; }`;
    // This Podman neither cleans up nor removes a container when it exits, and `compose run` would wait for both.
    const adapted = script.replaceAll('compose run --rm', 'compose run');
    const cleanup = 'while sleep 2 && kill -0 $$; do podman ps --all; podman container cleanup --all; done';
    const background = adapted === script ? '' : `(${cleanup}) >/dev/null 2>&1 &`;
    const command = ['sh', '-c', `exec </dev/null\n${background}\n${docker}\n${withMountedInput(adapted)}`];
    const [program, ...there] = this.network.commandOn(this.machine, command);
    const { stdout } = await run(program, there, { cwd, env: this.env, maxBuffer: outputBytesMax }).catch(
      (cause: Error & { stdout: string }) => Promise.reject(new Error(`${cause.message}\n${cause.stdout}`, { cause })),
    );
    return stdout;
  }

  async stop(): Promise<void> {
    await this.podman('rm', '--all', '--force', '--time=0');
    this.service.kill('SIGTERM');
    if (this.service.exitCode === null && this.service.signalCode === null) await once(this.service, 'exit');
    await rm(this.folder, { recursive: true, force: true });
  }
}

/**
 * Lets `compose run … -c SCRIPT < FILE` read a mounted file, because Podman's API sometimes loses standard input. It
 * mounts a copy, because the container's user cannot read a private file.
 */
function withMountedInput(script: string): string {
  return script.replace(
    /^([^]*?)compose run (.*? -c ['"])([^]*?) < (\S+)/,
    'install -m 644 $4 $4.input\n$1compose run --volume $4.input:/input $2exec </input; $3',
  );
}
