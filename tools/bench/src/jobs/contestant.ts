import { cpuMicrosOf, cpuMicrosOfFamily } from '../harness/cpu-time.js';
import { sum } from '../harness/figures.js';
import { installPackages } from '../harness/install-packages.js';
import type { PrivateDatabase } from '../harness/private-database.js';
import type { ServerProcess } from '../harness/server-process.js';
import type { QueueName, Step } from './queue-server.js';
import { type Peer, peerVersions } from './queue.js';

/** The cost of one call or run, in µs. */
export interface Cost {
  readonly elapsed: number;
  readonly nodeCpu: number;
  readonly postgresCpu: number;
}

/** The instances of one job queue, on a PostgreSQL server of their own. The last instance performs the steps. */
export class Contestant {
  private constructor(
    readonly name: string,
    private readonly database: PrivateDatabase,
    private readonly instances: readonly ServerProcess[],
  ) {}

  static async leader(database: PrivateDatabase): Promise<Contestant> {
    return new Contestant('on the leader', database, [await startQueue(database, 'quorumkit')]);
  }

  static async follower(database: PrivateDatabase): Promise<Contestant> {
    const instances = [await startQueue(database, 'quorumkit'), await startQueue(database, 'quorumkit')];
    return new Contestant('on a follower', database, instances);
  }

  static async peer(database: PrivateDatabase, peer: Peer): Promise<Contestant> {
    const folder = await installPackages([`${peer}@${peerVersions[peer]}`]);
    const instance = await startQueue(database, peer, { PEER_FOLDER: folder });
    return new Contestant(`${peer} ${peerVersions[peer]}`, database, [instance]);
  }

  async perform(step: Step, count: number): Promise<Cost> {
    const before = this.usage();
    await fetch(`${this.instances.at(-1)?.url}/${step}/${count}`);
    const after = this.usage();
    const each = (part: keyof Cost): number => (after[part] - before[part]) / count;
    return { elapsed: each('elapsed'), nodeCpu: each('nodeCpu'), postgresCpu: each('postgresCpu') };
  }

  private usage(): Cost {
    return {
      elapsed: performance.now() * 1000,
      nodeCpu: sum(this.instances.map(({ pid }) => cpuMicrosOf(pid))),
      postgresCpu: cpuMicrosOfFamily(this.database.pid),
    };
  }
}

function startQueue(
  database: PrivateDatabase,
  queue: QueueName,
  env: Record<string, string> = {},
): Promise<ServerProcess> {
  return database.startApplication('jobs/queue-server.js', { ...env, QUEUE: queue });
}
