import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { entriesBehind, type StatusReport, type VerifyReport } from '@toystore/lab';
import { labMain } from '../lab-up.js';
import { namedBlock } from '../named-block.js';
import { until } from '../store-under-test.js';
import { Manual } from './manual.js';
import { MachineNetwork } from './network-namespaces.js';

const checkout = join(import.meta.dirname, '../../../../');
const serviceNames = ['order', 'catalog', 'frontend'];

/** The machines of a store. The network has one more place, for a machine that replaces a failed one. */
export const machines = [1, 2, 3];
export const spare = 4;
export const addressOf = (place: number): string => `10.0.0.${place}`;
export const urlOf = (place: number): string => `http://${addressOf(place)}:8080`;

/** Restock quickly, so that orders can fail only because of lost machines and not for lack of stock. */
const endlessStock = { RESTOCK_INTERVAL_MS: '200', RESTOCK_LEVEL: '1000000' };
/** Ends each service when the test process ends, even if the test is killed. */
const endsWithTheTest = {
  NODE_OPTIONS: `--import=${new URL('../../../../tools/lab/preload/orphan-guard.mjs', import.meta.url).href}`,
};

/**
 * The deployment of docs/three-machines on network namespaces. A machine is identified by its place, which is the last
 * octet of its address. Its `/etc/toystore` and `/var/lib` are subfolders of `folder`, and this class acts as systemd.
 */
export class Deployment {
  private readonly services = new Map<number, readonly ChildProcess[]>();
  /** The value of `MACHINE` at each place. */
  private readonly numbers = new Map<number, number>();

  private constructor(
    readonly folder: string,
    readonly network: MachineNetwork,
  ) {}

  /** Connects the machines and installs the first three. `edit` transforms the settings files. Starts nothing. */
  static async create(edit = (text: string): string => text): Promise<Deployment> {
    const folder = await mkdtemp(join(tmpdir(), 'toystore-machines-'));
    const network = await MachineNetwork.connect([...machines, spare].map(addressOf), addressOf(254));
    const deployment = new Deployment(folder, network);
    await deployment.resolveNames(machines);
    for (const place of machines) await deployment.install(place, place, (name) => edit(new Manual().file(name)));
    return deployment;
  }

  async remove(): Promise<void> {
    for (const place of this.services.keys()) await this.stop(place, 'SIGKILL');
    await this.network.remove();
    await rm(this.folder, { recursive: true, force: true });
  }

  /** Points the host names `toys-1` to `toys-3` at these places. As on Debian, a machine's own name is 127.0.1.1. */
  async resolveNames(places: readonly number[]): Promise<void> {
    for (const own of [0, ...machines, spare]) {
      const lines = places.map((place, at) => `${place === own ? '127.0.1.1' : addressOf(place)} toys-${at + 1}\n`);
      await writeFile(join(this.folder, `hosts-${own}`), `127.0.0.1 localhost\n${lines.join('')}`);
    }
  }

  /** Installs a new machine with an empty disk at `place`, with the settings of the machine at `like`. */
  async installLike(like: number, place: number, machine = place): Promise<void> {
    await this.install(place, machine, (name) => new Manual(this.pathOn(like, 'etc')).file(name));
  }

  /** Returns the path of a file or folder of a machine: `etc`, `lib/toystore` or `journal`. */
  pathOn(place: number, path: string): string {
    return join(this.folder, `machine-${place}`, path);
  }

  journal(place: number): Promise<string> {
    return readFile(this.pathOn(place, 'journal'), 'utf8');
  }

  /** Starts the three processes of a machine. */
  async start(place: number): Promise<void> {
    await this.stop(place, 'SIGTERM');
    const manual = new Manual(this.pathOn(place, 'etc'));
    const machine = this.numbers.get(place) ?? place;
    const settings = { machine, address: addressOf(place), dataDir: this.pathOn(place, 'lib/toystore') };
    const started = serviceNames.map((name) => {
      const { command, env } = manual.start(name, settings);
      // No load balancer has to notice a frontend's shutdown.
      const service = this.spawn(place, command, {
        ...env,
        ...endlessStock,
        ...endsWithTheTest,
        SHUTDOWN_DELAY_MS: '0',
      });
      const journal = createWriteStream(this.pathOn(place, 'journal'), { flags: 'a' });
      service.stdout?.pipe(journal, { end: false });
      service.stderr?.pipe(journal, { end: false });
      service.once('close', () => journal.end());
      return service;
    });
    this.services.set(place, started);
  }

  async stop(place: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await Promise.all(this.runningAt(place).map((service) => (service.kill(signal), once(service, 'exit'))));
  }

  signal(place: number, signal: 'SIGSTOP' | 'SIGCONT'): void {
    for (const service of this.runningAt(place)) service.kill(signal);
  }

  /** Makes a machine vanish as in a power failure: its peers receive no reset. */
  async powerOff(place: number): Promise<void> {
    await this.network.dropPackets(place);
    await this.stop(place, 'SIGKILL');
  }

  /**
   * Runs a code block of the manual on these machines, each line on all of them before the next. Resolves to
   * the output, and rejects if a command fails. `shop.toystore` is one file that all machines share.
   */
  async follow(block: string, places: readonly number[]): Promise<string> {
    let output = '';
    for (const line of namedBlock(block).split('\n')) for (const place of places) output += await this.run(place, line);
    return output;
  }

  /** Like `shell`, but also performs `systemctl` commands. */
  async run(place: number, line: string): Promise<string> {
    const [, verb] = /^systemctl (stop|restart|enable --now)( toystore@\w+){3}$/.exec(line) ?? [];
    if (verb === undefined) return this.shell(place, line);
    if (verb === 'stop') await this.stop(place, 'SIGTERM');
    else if (verb === 'restart' || this.runningAt(place).length === 0) await this.start(place);
    return '';
  }

  /** Runs a command line of the manual on a machine. Resolves to its output, and rejects if it fails. */
  async shell(place: number, line: string): Promise<string> {
    const adapted = line
      .replaceAll('/etc/toystore', this.pathOn(place, 'etc'))
      .replaceAll('/var/lib', this.pathOn(place, 'lib'))
      .replaceAll(/\b\w+\.toystore/g, (name) => join(this.folder, name));
    const { output, exitCode } = await finished(this.spawn(place, ['bash', '-c', adapted], process.env));
    if (exitCode !== 0) throw new Error(`${line} failed on machine ${place}:\n${output}`);
    return output;
  }

  /** Starts a program on a machine, or in the namespace that connects the machines if `place` is undefined. */
  spawn(place: number | undefined, command: readonly string[], env: NodeJS.ProcessEnv = process.env): ChildProcess {
    const withHosts = ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"'];
    return this.network.spawn(place, [...withHosts, join(this.folder, `hosts-${place ?? 0}`), ...command], {
      env: { PATH: process.env['PATH'], ...env },
      cwd: checkout,
    });
  }

  /** Runs a Node.js program in the namespace that connects the machines. Resolves to its output. */
  async runAtSwitch(...args: readonly string[]): Promise<string> {
    return (await finished(this.spawn(undefined, [process.execPath, ...args]))).output;
  }

  /** Returns the parsed body of a successful response from a machine's frontend, and otherwise undefined. */
  async read(place: number, path: string): Promise<unknown> {
    const program = `fetch('${urlOf(place)}${path}', { signal: AbortSignal.timeout(5000) })
      .then(async (response) => response.ok && console.log(await response.text()), () => undefined)`;
    const text = await this.runAtSwitch('--eval', program);
    return text === '' ? undefined : JSON.parse(text);
  }

  async status(): Promise<StatusReport> {
    return (await this.lab('status')) as StatusReport;
  }

  /** Verifies the store, and that it has all orders in these files. */
  async verify(orderFiles: readonly string[] = []): Promise<VerifyReport> {
    const orders = orderFiles.length === 0 ? [] : ['--orders', ...orderFiles];
    return (await this.lab('verify', '--wait', '60000', ...orders)) as VerifyReport;
  }

  /** Waits until the members at these places have caught up, and their frontends can place orders. */
  async untilServing(places: readonly number[]): Promise<void> {
    const names = places.map((place) => this.numbers.get(place)).flatMap((n) => [`order-${n}`, `catalog-${n}`]);
    const hasCaughtUp = ({ services, leader, catalogLeader }: StatusReport): boolean =>
      leader !== null &&
      catalogLeader !== null &&
      names
        .map((name) => services.find((service) => service.name === name))
        .every(
          (service) => service?.appliedIndex != null && !service.obstacle && entriesBehind(service, services) === 0,
        );
    await until(`${names.join(', ')} have caught up`, async () => hasCaughtUp(await this.status()), 240_000);
    for (const place of places) {
      const isReady = async (): Promise<boolean> =>
        ((await this.read(place, '/health/ready')) as { checks: { leader: string } })?.checks.leader === 'ready';
      await until(`the frontend of machine ${place} is ready`, isReady, 240_000);
    }
  }

  private runningAt(place: number): readonly ChildProcess[] {
    return this.services.get(place)?.filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null) ?? [];
  }

  /** Runs the lab with the settings of machine 1, which these tests never lose. */
  private async lab(...args: readonly string[]): Promise<unknown> {
    return JSON.parse(await this.runAtSwitch(labMain, ...args, '--env', this.pathOn(1, 'etc/store.env'), '--json'));
  }

  private async install(place: number, machine: number, settings: (name: string) => string): Promise<void> {
    await rm(this.pathOn(place, ''), { recursive: true, force: true });
    for (const path of ['etc', 'lib']) await mkdir(this.pathOn(place, path), { recursive: true });
    for (const name of ['store.env', 'catalog.env']) await writeFile(this.pathOn(place, `etc/${name}`), settings(name));
    this.numbers.set(place, machine);
  }
}

async function finished(child: ChildProcess): Promise<{ output: string; exitCode: number | null }> {
  let output = '';
  child.stdout?.on('data', (text) => (output += String(text)));
  child.stderr?.on('data', (text) => (output += String(text)));
  const [exitCode] = (await once(child, 'close')) as [number | null];
  return { output, exitCode };
}
