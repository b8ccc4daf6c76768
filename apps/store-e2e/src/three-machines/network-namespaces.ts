import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';

const run = promisify(execFile);
const ip = ['/usr/sbin/ip', '/sbin/ip', '/usr/bin/ip'].find((path) => existsSync(path));

/** Whether network namespaces can be created here. That requires root, `ip` and permission from the kernel. */
export async function canCreateNamespaces(): Promise<boolean> {
  if (ip === undefined || process.getuid?.() !== 0) return false;
  const name = `toys-try-${process.pid}`;
  try {
    await run(ip, ['netns', 'add', name]);
    await run(ip, ['netns', 'delete', name]);
    return true;
  } catch {
    // In a container, even root may not be permitted to create network namespaces.
    return false;
  }
}

/**
 * Simulated machines on an isolated network. Each machine is a network namespace, and one more namespace contains the
 * switch and the shoppers. There is no route to the outside. `remove` deletes everything.
 */
export class MachineNetwork {
  private readonly prefix = `toys${process.pid}-`;
  private readonly switch = `${this.prefix}switch`;

  private constructor(private readonly addresses: readonly string[]) {}

  static async connect(addresses: readonly string[], switchAddress: string): Promise<MachineNetwork> {
    const network = new MachineNetwork(addresses);
    try {
      await network.build(switchAddress);
      return network;
    } catch (error) {
      await network.remove();
      throw error;
    }
  }

  /** Starts a program on a machine, or in the switch's namespace if `machine` is undefined. */
  spawn(
    machine: number | undefined,
    command: readonly string[],
    options: { env?: NodeJS.ProcessEnv; cwd: string },
  ): ChildProcess {
    const [program, ...args] = this.commandOn(machine, command);
    return spawn(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
  }

  /**
   * Returns the command that starts a program on a machine. `nsenter` execs the program, so signals reach it.
   * `ip netns exec` is not used, because it would hide the control groups from the program.
   */
  commandOn(machine: number | undefined, command: readonly string[]): readonly [string, ...string[]] {
    const place = machine === undefined ? this.switch : this.machine(machine);
    return ['nsenter', `--net=/run/netns/${place}`, ...command];
  }

  /** Takes the link down, which the machine detects immediately. */
  async pullCable(machine: number): Promise<void> {
    await this.inSwitch('link', 'set', port(machine), 'down');
  }

  /** Silently drops all of the machine's packets in both directions, while its link stays up. */
  async dropPackets(machine: number): Promise<void> {
    await this.inSwitch('link', 'set', port(machine), 'nomaster');
  }

  async repair(machine: number): Promise<void> {
    await this.inSwitch('link', 'set', port(machine), 'master', 'bridge', 'up');
  }

  /** Deletes the namespaces and their interfaces. The caller must first end the programs that run in them. */
  async remove(): Promise<void> {
    const { stdout } = await run(ip as string, ['netns', 'list']);
    const own = stdout.split('\n').flatMap((line) => (line.startsWith(this.prefix) ? [line.split(' ')[0] ?? ''] : []));
    for (const name of own) await run(ip as string, ['netns', 'delete', name]);
  }

  private async build(switchAddress: string): Promise<void> {
    await run(ip as string, ['netns', 'add', this.switch]);
    await this.inSwitch('link', 'set', 'lo', 'up');
    // A port that `dropPackets` has detached still passes frames for its own MAC address to the shoppers. The bridge
    // must therefore not adopt a port's address, as it does by default, and a port must not respond to ARP requests.
    await this.inSwitch('link', 'add', 'bridge', 'address', '02:00:00:00:00:fe', 'type', 'bridge');
    await this.inSwitch('address', 'add', `${switchAddress}/24`, 'dev', 'bridge');
    await this.inSwitch('link', 'set', 'bridge', 'up');
    for (const [index, address] of this.addresses.entries()) {
      const [number, name] = [index + 1, this.machine(index + 1)];
      await run(ip as string, ['netns', 'add', name]);
      // Both ends of the pair are created inside namespaces, so the host's interfaces are not touched.
      await this.inSwitch('link', 'add', port(number), 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name);
      await this.inSwitch('link', 'set', port(number), 'arp', 'off');
      await this.repair(number);
      const inMachine = ['-netns', name];
      await run(ip as string, [...inMachine, 'link', 'set', 'lo', 'up']);
      await run(ip as string, [...inMachine, 'address', 'add', `${address}/24`, 'dev', 'eth0']);
      await run(ip as string, [...inMachine, 'link', 'set', 'eth0', 'up']);
    }
  }

  private machine(number: number): string {
    return `${this.prefix}${number}`;
  }

  private async inSwitch(...args: readonly string[]): Promise<void> {
    await run(ip as string, ['-netns', this.switch, ...args]);
  }
}

function port(machine: number): string {
  return `port${machine}`;
}
