import { HttpService } from '@nestjs/axios';
import { Inject, Injectable } from '@nestjs/common';
import { type Clock, LeaderDirectory, type LeaderDirectoryOptions } from '@quorumkit/leader';
import { lookUpHost } from '@quorumkit/leader/internal';
import type { HttpTransport } from '@toystore/contracts';
import { HmacAuthenticator, SERVICE_SETTINGS, type ServiceSettings } from '@toystore/service';
import { AxiosTransport } from '../calls/axios-transport.js';
import { GroupConnection, type Peer } from '../calls/group-connection.js';
import { ReadStream } from '../calls/read-stream.js';
import { StreamTransport, type StreamTransportOptions } from '../calls/stream-transport.js';

interface ConnectionOptions {
  /** The maximum number of HTTP connections to the peer. Further calls wait for a free one, within their deadline. */
  readonly connections: number;
  /** Which calls use the multiplexed connection (`StreamTransport`) instead of HTTP while it is open. Default: none. */
  readonly stream?: Pick<StreamTransportOptions, 'takes' | 'sendsAtOnce'>;
  /** GET requests below this path use a stream of their own while it is open and `HttpService` has no interceptor. */
  readonly streamedReads?: string;
}

interface GroupOptions<Client> extends Omit<LeaderDirectoryOptions, 'auth'> {
  readonly clock?: Clock;
  readonly toMember: ConnectionOptions;
  readonly createClient: (transport: HttpTransport, id: string) => Client;
}

/** Opens authenticated connections to the store's other processes. */
@Injectable()
export class PeerConnections {
  constructor(
    private readonly http: HttpService,
    private readonly authenticator: HmacAuthenticator,
    @Inject(SERVICE_SETTINGS) private readonly settings: ServiceSettings,
  ) {}

  /** Returns a connection to a group, which connects lazily. As a provider, it is closed at shutdown. */
  openGroup<Client>({ clock, toMember, createClient, ...options }: GroupOptions<Client>): GroupConnection<Client> {
    const directory = new LeaderDirectory({ ...options, auth: this.authenticator.calling }, { clock });
    return new GroupConnection(directory, (member) => {
      const transport = this.open(member, toMember);
      return { transport, client: createClient(transport, member.id) };
    });
  }

  /** Returns a transport to the peer, which connects lazily. The caller must close the transport. */
  open({ id, url }: Peer, { connections, stream, streamedReads }: ConnectionOptions): HttpTransport {
    const { sign, deriveKey } = this.authenticator.calling;
    const peer = { baseUrl: url, receiver: id, self: this.settings.nodeId, deriveKey };
    const options = { ...peer, sign, connections, lookup: lookUpHost };
    const http =
      streamedReads === undefined
        ? new AxiosTransport(this.http, options)
        : new ReadStream(this.http, { ...options, pathPrefix: streamedReads });
    return stream === undefined ? http : new StreamTransport({ ...peer, ...stream, http });
  }
}
