import type { PeerReceiver, PeerTransport } from '@quorumkit/leader';
import type { Message, ReplicaId } from '@quorumkit/raft';
import { describeRaftMessage } from '../../recording/describe-raft-message.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { type Network, refusalMs } from './network.js';

/**
 * Carries Raft messages between replicas. It drops, delays and duplicates them, which is more than the transport's
 * contract allows.
 */
export class PeerLinks {
  private readonly receivers = new Map<string, { readonly process: VirtualProcess; readonly receiver: PeerReceiver }>();

  constructor(private readonly network: Network) {
    network.onReset(({ from, to }) => {
      this.suspect(from, to);
      this.suspect(to, from);
    });
  }

  transport(process: VirtualProcess): PeerTransport {
    const incarnation = process.incarnation;
    return {
      open: (receiver) => void this.receivers.set(process.name, { process, receiver }),
      send: ({ from, to, message }) => {
        if (process.incarnation !== incarnation) return;
        // A response uses the connection on which its request arrived.
        const isResponse = message.kind.endsWith('Response');
        if (isResponse && this.network.isRefused(to, from)) return;
        if (!isResponse && this.network.isRefused(from, to)) return this.suspect(from, to);
        // Heartbeats are left out, because they would drown out the other messages.
        if (!message.kind.startsWith('heartbeat'))
          this.network.world.note(() => `${from} → ${to} ${describeMessage(message)}`);
        const onReceived = this.network.world.recorder?.send(from, to, describeRaftMessage(message));
        const deliver = (): void => {
          onReceived?.();
          this.receivers.get(to)?.receiver.message(from, message);
        };
        this.carry(process, to, deliver);
        if (this.network.repeats()) this.carry(process, to, deliver);
      },
      close: () => {
        this.receivers.delete(process.name);
        return Promise.resolve();
      },
    };
  }

  /** Notifies the other replicas that a process's connections have closed, if the network lets them notice. */
  announceGone(gone: VirtualProcess): void {
    this.receivers.delete(gone.name);
    for (const { process, receiver } of this.receivers.values()) {
      const delay = this.network.transmit(gone, process.name);
      if (delay === undefined) continue;
      this.network.world.schedule(
        this.network.world.now + delay,
        `${gone.name} is gone`,
        () => receiver.peerGone(gone.name as ReplicaId),
        process,
      );
    }
  }

  /** Simulates replica `by` reconnecting to `peer` after a failure. If that is refused, the peer is reported gone. */
  private suspect(by: string, peer: string): void {
    const { network } = this;
    const prober = this.receivers.get(by);
    if (prober === undefined || !network.isRefused(by, peer)) return;
    prober.process.after(refusalMs, () => prober.receiver.peerGone(peer as ReplicaId), `${peer} refuses`);
  }

  private carry(from: VirtualProcess, to: string, deliver: () => void): void {
    const { world } = this.network;
    const delay = this.network.transmit(from, to);
    if (delay === undefined) return;
    world.schedule(world.now + delay, 'message', () => {
      const receiver = this.receivers.get(to);
      if (receiver?.process.isAlive === true) world.schedule(world.now, `message to ${to}`, deliver, receiver.process);
    });
  }
}

function describeMessage(message: Message): string {
  const { kind, term, requestId: _requestId, ...rest } = message;
  const short = JSON.stringify(rest, (name, value: unknown) => {
    if (name === 'entries') return (value as readonly { readonly index: number }[]).map(({ index }) => index);
    return value instanceof Uint8Array ? `${value.length} bytes` : value;
  });
  return `${kind} of term ${term} ${short}`;
}
