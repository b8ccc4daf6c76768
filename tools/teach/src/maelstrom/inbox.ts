import { isClient, type Packet } from './packet.js';

/**
 * Decides when a new process receives its messages. Client requests wait for `init_ok`, as in Maelstrom. Messages of
 * peers and services wait only until the process has written output or a short time has passed (`awake`), because its
 * `init` handler may depend on them.
 */
export class Inbox {
  private stage: 'starting' | 'awake' | 'ready' = 'starting';
  private held: Packet[] = [];
  private heldLength = 0;

  constructor(private readonly write: (line: string) => void) {}

  get isReady(): boolean {
    return this.stage === 'ready';
  }

  get heldCharacters(): number {
    return this.heldLength;
  }

  add(packet: Packet): void {
    if (this.stage === 'ready' || (this.stage === 'awake' && !isClient(packet.src))) return this.write(packet.line);
    this.held.push(packet);
    this.heldLength += packet.line.length;
  }

  advance(stage: 'awake' | 'ready'): void {
    if (this.stage === 'ready' || this.stage === stage) return;
    const { held } = this;
    this.stage = stage;
    this.held = [];
    this.heldLength = 0;
    for (const packet of held) this.add(packet);
  }
}
