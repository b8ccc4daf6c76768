/**
 * The header that identifies the sending process in each request and response between members. Its value changes with
 * each start.
 */
export const bootHeader = 'x-leader-boot';

/** Two processes are alternately sending messages as the same member. */
export interface SecondProcess {
  readonly peer: string;
  /** The boot ids of two processes that use the same member id, with the most recent sender first. */
  readonly boots: readonly [string, string];
}

interface Sender {
  boot: string;
  /** The boot ids of earlier processes that sent messages under this member's id, most recent first. */
  before: readonly string[];
  turnsBack: number;
  reportedAt: number;
}

/**
 * How often in a row a member's boot id must switch back to an earlier one before two processes are reported as sharing
 * the member's id. Delayed messages from before a restart explain only one or two such switches.
 */
const reappearancesMin = 4;
/** How often the warning that two processes use the same member id is repeated, in ms. */
const reportAgainMs = 60_000;
const trackedBootsMax = 4;
const peersMax = 64;
const bootLengthMax = 64;

/**
 * Detects two processes that use the same member id, by the boot id that is unique to each process start. After a
 * restart the old boot id is never seen again, whereas those of two running processes alternate. This class rejects no
 * messages. The Raft core does that, and it tells senders apart by their log storage, not by their process.
 */
export class PeerProcesses {
  private readonly senders = new Map<string, Sender>();

  /** @param now - Returns monotonic time in ms. */
  constructor(private readonly now: () => number) {}

  /** Records a message from a process that claims to be `peer`. Returns a conflict if one should be reported now. */
  received(peer: string, boot: unknown): SecondProcess | undefined {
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
