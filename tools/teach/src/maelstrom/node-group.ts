import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { invariant } from '@quorumkit/raft/internal';
import type { Prng } from '@quorumkit/raft/testing';
import { calmNetwork, SimulatedNetwork, VirtualClock } from '@quorumkit/raft/internal/testing';
import { Recorder } from '@toystore/simulate/recording/recorder';
import type { GroupView } from './aim-fault.js';
import { LeaderGuess } from './leader-guess.js';
import { NodeProcess, initClientOf, type Program } from './node-process.js';
import { clientLane, laneOf, describePacket, type Packet } from './packet.js';
import type { Fail } from './guarantees.js';
import { unknownRequest } from './response-check.js';
import type { ScheduleLogs } from './schedule-logs.js';
import { serviceNames, Services } from './services/services.js';
import type { Warn } from './warnings.js';

interface Surroundings {
  readonly program: Program;
  readonly prng: Prng;
  readonly fail: Fail;
  readonly warn: Warn;
  readonly logs: ScheduleLogs;
}

/**
 * Real processes on the simulated network. Faults affect only the links between nodes, so clients always reach their
 * node.
 */
export class NodeGroup {
  /** The caller advances this clock in step with real time. */
  readonly clock = new VirtualClock();
  readonly recorder = new Recorder();
  readonly network: SimulatedNetwork<Packet & { readonly onReceived: () => void }>;
  readonly replicas: readonly NodeProcess[];
  /** Handlers for messages to clients and to Maelstrom's built-in services, by recipient name. */
  readonly listeners = new Map<string, (packet: Packet) => void>();
  private readonly folder = mkdtempSync(join(tmpdir(), 'maelstrom-'));
  private readonly guess = new LeaderGuess();
  private readonly services: Services;
  private readonly fail: Fail;
  private isClosed = false;

  constructor(
    private readonly nodes: readonly string[],
    { program, prng, fail, warn, logs }: Surroundings,
  ) {
    const { recorder, clock } = this;
    this.fail = fail;
    this.services = new Services(prng.fork());
    for (const name of serviceNames) this.listeners.set(name, (packet) => this.serve(packet));
    for (const node of nodes) {
      this.listeners.set(initClientOf(node), ({ from, line }) => warn(unknownRequest, `${from} sent ${line}`));
    }
    const send = (packet: Packet): void => this.send(packet);
    this.replicas = nodes.map((id) => {
      const log = (text: string): void => logs.stderr(id, text);
      return new NodeProcess(id, { program, nodes, dataDir: join(this.folder, id), send, fail, warn, clock, log });
    });
    this.network = new SimulatedNetwork(clock, prng, (packet) => {
      if (!this.replica(packet.to).deliver(packet)) return;
      packet.onReceived();
      this.guess.observe(packet);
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

  /** The presumed leader, inferred from the messages between the nodes. */
  get leader(): NodeProcess | undefined {
    const { leader } = this.guess;
    return this.replicas.find(({ id }) => id === leader);
  }

  get view(): GroupView {
    return {
      nodes: this.nodes,
      running: this.replicas.filter(({ isUp, isPaused }) => isUp && !isPaused).map(({ id }) => id),
      leader: this.guess.leader,
      isNetworkDegraded: this.network.conditions !== calmNetwork,
      isCut: (from, to) => this.network.isCut(from, to),
    };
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
    const { from, to, src } = packet;
    const listener = this.listeners.get(to);
    const unknown = [to, src].find((name) => !this.listeners.has(name) && !this.nodes.includes(name));
    if (unknown !== undefined) {
      const what = `${unknown === to ? 'to' : 'with the src'} ${JSON.stringify(unknown.slice(0, 100))}`;
      const names = [...this.nodes, ...this.listeners.keys()].join(', ');
      return this.fail('Protocol', `${from} sent ${what}; there are ${names}`, from);
    }
    const onReceived = this.recorder.send(laneOf(from), laneOf(to), describePacket(packet));
    if (listener !== undefined) {
      onReceived();
      listener(packet);
    } else if (from !== to && this.nodes.includes(from)) {
      this.network.send({ ...packet, onReceived });
    } else if (this.replica(to).deliver(packet)) onReceived();
  }

  close(): void {
    this.recorder.look();
    this.isClosed = true;
    for (const node of this.replicas) node.kill();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  private serve(packet: Packet): void {
    const { from, src } = packet;
    if (serviceNames.includes(src)) return this.fail('Protocol', `${from} sent a message with the src ${src}`, from);
    this.send(this.services.serve(packet, this.clock.now));
  }
}
