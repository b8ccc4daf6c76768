import { LabError } from '../lab-error.js';
import type { StoreLink } from '../topology/store-links.js';
import {
  addCut,
  cutsOf,
  conditionOf,
  isCut,
  removeCuts,
  healthyNetwork,
  type Cut,
  type LinkTable,
  type ProcessPair,
} from './link-table.js';
import { LinkProxy } from './link-proxy.js';
import { TargetPort } from './target-port.js';

export interface CutReport {
  /** All active partitions, oldest first. */
  readonly cut: readonly Cut[];
}

/**
 * The network between the processes of one store, which can be partitioned. A rejected call throws a {@link LabError}
 * and changes nothing.
 */
export class FaultNetwork {
  private readonly proxies: readonly LinkProxy[];
  private readonly targets: ReadonlyMap<number, TargetPort>;
  private readonly names: readonly string[];
  private table: LinkTable = healthyNetwork;

  /** `onError` is called when the proxy between two processes cannot reopen its port. */
  constructor(
    links: readonly StoreLink[],
    { onError = () => undefined }: { onError?: (message: string) => void } = {},
  ) {
    this.names = [...new Set(links.flatMap(({ from, to }) => [from, to]))].sort();
    const targets = new Map(links.map(({ targetPort }) => [targetPort, new TargetPort(targetPort)]));
    this.targets = targets;
    this.proxies = links.map(
      (link) =>
        new LinkProxy(link, { target: targets.get(link.targetPort) ?? new TargetPort(link.targetPort), onError }),
    );
    for (const target of targets.values()) target.watch();
  }

  get cuts(): readonly Cut[] {
    return cutsOf(this.table);
  }

  /** Resolves when the partition is in effect. */
  async cut(cut: Cut): Promise<CutReport> {
    this.requirePair(cut);
    const { a, b, oneWay, refuse } = cut;
    if (refuse && oneWay && !this.proxies.some(({ link }) => link.from === a && link.to === b)) {
      throw new LabError(
        'invalid-command',
        `${a} opens no connections to ${b}, so none can be refused. Leave out --refuse to drop its traffic, or name ${b} first.`,
      );
    }
    return this.adopt(addCut(this.table, cut));
  }

  /** Heals the partitions between the pair, or all partitions. Data that was held back is then delivered. */
  async heal(pair?: ProcessPair): Promise<CutReport> {
    if (pair !== undefined) {
      this.requirePair(pair);
      if (!isCut(this.table, pair))
        throw new LabError('not-cut', `${pair.a} and ${pair.b} are not cut. To list the cuts: npm run lab -- status`);
    }
    return this.adopt(removeCuts(this.table, pair));
  }

  /** Resets every connection and releases all ports. */
  async close(): Promise<void> {
    for (const target of this.targets.values()) target.close();
    await Promise.all(this.proxies.map((proxy) => proxy.close()));
  }

  private async adopt(table: LinkTable): Promise<CutReport> {
    this.table = table;
    await Promise.all(this.proxies.map((proxy) => proxy.apply(conditionOf(table, proxy.link))));
    return { cut: cutsOf(table) };
  }

  private requirePair({ a, b }: ProcessPair): void {
    for (const name of [a, b]) {
      if (!this.names.includes(name))
        throw new LabError('unknown-name', `There is no process named '${name}'. Names: ${this.names.join(', ')}`);
    }
    if (a === b) throw new LabError('invalid-command', `${a} cannot be cut from itself: name two processes.`);
  }
}
