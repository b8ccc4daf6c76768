import type { OnApplicationShutdown } from '@nestjs/common';
import type { LeaderDirectory } from '@quorumkit/leader';
import type { HttpTransport } from '@toystore/contracts';

export interface Peer {
  readonly id: string;
  readonly url: string;
}

/** A transport to one member, and the client that uses it. */
interface Link<Client> {
  readonly transport: HttpTransport;
  readonly client: Client;
}

/** The limit of connected members. It exceeds the maximum number of voters (15), so every possible leader fits. */
const linksMax = 16;

/**
 * The connection to a group: the directory that finds its leader, and a client for each member that has been called.
 * The addresses come from the directory, because the leader may have joined the group after this process started.
 */
export class GroupConnection<Client> implements OnApplicationShutdown {
  readonly call: LeaderDirectory['call'];
  /** Whether more than one member is configured. */
  readonly hasStandbys: boolean;
  /** While no leader is known, this is the previous one, which may only have been slow, or else the first member. */
  lastLeader: Peer;
  /** By member id, oldest first. */
  private readonly links = new Map<string, Link<Client> & Peer>();

  constructor(
    readonly directory: LeaderDirectory,
    private readonly connect: (member: Peer) => Link<Client>,
  ) {
    this.call = directory.call.bind(directory);
    this.hasStandbys = directory.members().length > 1;
    this.lastLeader = directory.members()[0] as Peer;
    directory.leader$().subscribe((leader) => (this.lastLeader = leader ?? this.lastLeader));
  }

  /** Returns the client for a member, and connects to it if it is new or its address has changed. */
  replica({ id, url }: Peer): Client {
    const known = this.links.get(id);
    if (known?.url === url) return known.client;
    const replaced = known ?? (this.links.size < linksMax ? undefined : this.links.values().next().value);
    if (replaced !== undefined) {
      this.links.delete(replaced.id);
      void replaced.transport.close();
    }
    const link = { id, url, ...this.connect({ id, url }) };
    this.links.set(id, link);
    return link.client;
  }

  async close(): Promise<void> {
    await Promise.all([this.directory.close(), ...[...this.links.values()].map(({ transport }) => transport.close())]);
  }

  onApplicationShutdown(): Promise<void> {
    return this.close();
  }
}
