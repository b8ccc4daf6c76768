/**
 * The header that identifies the sending process in each request and response between members. Its value changes with
 * each start.
 */
export const bootHeader = 'x-leader-boot';

/** Two processes are alternately sending messages as the same member. */
export interface SecondProcess {
  readonly peer: string;
  /** The boot ids of the two processes. The first is that of the most recent sender. */
  readonly boots: readonly [string, string];
}

interface Sender {
  boot: string;
  /** The boot ids of the earlier senders, most recent first. */
  before: readonly string[];
  turnsBack: number;
  reportedAt: number;
}

/**
 * How often an earlier boot id must reappear in a row before it is reported. After a restart, the old process's last
 * messages may arrive after the new one's first messages, which accounts for one or two reappearances.
 */
const reappearancesMin = 4;
/** The interval at which a persisting conflict is reported again, in ms. */
const reportAgainMs = 60_000;
const trackedBootsMax = 4;
const peersMax = 64;
const bootLengthMax = 64;

/**
 * Detects two processes that use the same member id. After a restart, the boot id changes and the old one is never seen
 * again, whereas the boot ids of two running processes alternate. This class only detects the conflict. The Raft core
 * decides which messages to accept, and it identifies stores, not processes.
 */
export class PeerProcesses {
  private readonly senders = new Map<string, Sender>();

  /** @param now - Returns monotonic time in ms. */
  constructor(private readonly now: () => number) {}

  /** Records a message from a process that claims to be `peer`. Returns a conflict if one should be reported now. */
  received(peer: string, boot: unknown): SecondProcess | undefined {
    // Earlier releases do not send a boot id.
    if (typeof boot !== 'string' || boot.length > bootLengthMax) return undefined;
    const sender = this.senders.get(peer);
    if (sender?.boot === boot) return undefined;
    if (sender === undefined) {
      if (this.senders.size < peersMax) this.senders.set(peer, newSender(boot));
      return undefined;
    }
    const isBack = sender.before.includes(boot);
    const other = sender.boot;
    sender.before = [other, ...sender.before.filter((each) => each !== boot)].slice(0, trackedBootsMax);
    sender.boot = boot;
    sender.turnsBack = isBack ? sender.turnsBack + 1 : 0;
    if (sender.turnsBack < reappearancesMin || this.now() - sender.reportedAt < reportAgainMs) return undefined;
    sender.reportedAt = this.now();
    return { peer, boots: [boot, other] };
  }
}

function newSender(boot: string): Sender {
  return { boot, before: [], turnsBack: 0, reportedAt: -Infinity };
}
