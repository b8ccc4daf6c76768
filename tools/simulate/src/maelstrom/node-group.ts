import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { invariant } from '@quorumkit/raft';
import { SimulatedNetwork, VirtualClock, type Prng } from '@quorumkit/raft/testing';
import { Recorder } from '../recording/recorder.js';
import { NodeProcess, type Program } from './node-process.js';
import { packetOf, packetWords, type Packet } from './packet.js';
import type { Fail } from './promises.js';
import { applyRequest } from './register.js';

const sendersRemembered = 40;
/** A lane for each client would crowd the nodes out of the picture. */
const clientLane = 'clients';
const laneOf = (name: string): string => (name.startsWith('c') ? clientLane : name);
/** The store that Maelstrom offers to nodes. */
const service = 'lin-kv';

/** Real processes on the simulation's network. Faults strike between nodes; clients always reach their node. */
export class NodeGroup {
  /** Moved along with real time by whoever runs the group. */
  readonly clock = new VirtualClock();
  readonly recorder = new Recorder();
  readonly network: SimulatedNetwork<Packet & { readonly heard: () => void }>;
  readonly replicas: readonly NodeProcess[];
  /** Who takes messages beside the nodes. */
  readonly listeners = new Map([[service, (packet: Packet) => this.serve(packet)]]);
  private readonly folder = mkdtempSync(join(tmpdir(), 'maelstrom-'));
  private readonly senders: string[] = [];
  private readonly stored = new Map<string, unknown>();
  private isClosed = false;

  constructor(
    private readonly nodes: readonly string[],
    program: Program,
    prng: Prng,
    private readonly fail: Fail,
  ) {
    const { recorder } = this;
    const send = (packet: Packet): void => this.send(packet);
    this.replicas = nodes.map(
      (id) => new NodeProcess(id, { program, nodes, dataDir: join(this.folder, id), send, fail }),
    );
    this.network = new SimulatedNetwork(this.clock, prng, (packet) => {
      if (this.replica(packet.to).deliver(packet)) packet.heard();
    });
    recorder.now = () => this.clock.now;
    recorder.declare('client', [clientLane]);
    recorder.declare('replica', nodes);
    recorder.watch(() => {
      if (this.isClosed) return;
      recorder.links(nodes, (from, to) => this.network.isCut(from, to));
      for (const { id, isUp, isPaused } of this.replicas)
        recorder.process(id, isPaused ? 'paused' : isUp ? 'running' : 'dead');
    });
  }

  /** The protocol knows no leader. This is the node that has lately sent the most to the others. */
  get leader(): NodeProcess | undefined {
    const share = ({ id }: NodeProcess): number => this.senders.filter((sender) => sender === id).length;
    return this.replicas.toSorted((one, other) => share(other) - share(one))[0];
  }

  replica(id: string): NodeProcess {
    const found = this.replicas.find((node) => node.id === id);
    invariant(found !== undefined, 'faults and the network know only nodes');
    return found;
  }

  kill(id: string): void {
    this.replica(id).kill();
  }

  send(packet: Packet): void {
    const { from, to } = packet;
    const listener = this.listeners.get(to);
    if (listener === undefined && !this.nodes.includes(to)) {
      const names = [...this.nodes, ...this.listeners.keys()].join(', ');
      return this.fail('Protocol', `${from} sent to ${JSON.stringify(to.slice(0, 100))}; there are ${names}`, from);
    }
    const heard = this.recorder.send(laneOf(from), laneOf(to), packetWords(packet));
    if (listener !== undefined) {
      heard();
      listener(packet);
    } else if (from !== to && this.nodes.includes(from)) {
      if (this.senders.push(from) > sendersRemembered) this.senders.shift();
      this.network.send({ ...packet, heard });
    } else if (this.replica(to).deliver(packet)) heard();
  }

  close(): void {
    this.recorder.look();
    this.isClosed = true;
    for (const node of this.replicas) node.kill();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  private serve({ from, src, body }: Packet): void {
    if (src === service) return this.fail('Protocol', `${from} sent a message with the src ${service}`, from);
    const key = JSON.stringify(body['key']);
    const { next, answer } = applyRequest(this.stored.get(key), body);
    this.stored.set(key, next);
    this.send(packetOf({ from: service, to: src }, { ...answer, in_reply_to: body['msg_id'] }));
  }
}
