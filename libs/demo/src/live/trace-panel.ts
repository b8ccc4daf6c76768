import type { MessageTrace } from '@toystore/contracts';
import { sendCommand, type LabAccess } from '../control/lab-control.js';
import { byId, element, part, showText } from '../picture/page-elements.js';
import { drawTrace } from '../picture/trace-chart.js';
import { type TimeSpan, TraceMemory } from './trace-memory.js';

const pollMs = 400;
/** The time span that the chart shows at full speed. It shrinks in proportion to the playback speed. */
const spanMs = 2_000;
/** The chart lags real time by this much, so that each message's sender and receiver have both reported it. */
const delayMs = 700;
/** A message that has not been received within this time is drawn as lost. */
const lostAfterMs = 400;
const linesMax = 12;

/** Shows each replica's last log entries, and a chart of Raft messages: live, slowed, or from the last election. */
export class TracePanel {
  private readonly details = byId<HTMLDetailsElement>('trace');
  private readonly speed = byId<HTMLSelectElement>('trace-speed');
  private readonly chart = part<SVGSVGElement>(this.details, '.trace-chart');
  private readonly memory = new TraceMemory();
  private replicas: readonly string[] = [];
  private isStarted = false;
  /** The trace time at which playback started, and the page's clock at that moment. */
  private play = { fromMs: 0, sinceMs: 0 };

  /** The time span of the election on which the chart is frozen, if any. */
  private election: TimeSpan | undefined;

  constructor(
    private readonly access: LabAccess,
    private readonly onLogs: (replicas: readonly MessageTrace[]) => void,
  ) {
    this.speed.addEventListener('change', () => this.begin());
  }

  /** Starts polling. Further calls have no effect. */
  start(): void {
    if (this.isStarted) return;
    this.isStarted = true;
    const poll = async (): Promise<void> => {
      if (!document.hidden) await this.poll();
      setTimeout(() => void poll(), pollMs);
    };
    void poll();
    const isStill = matchMedia('(prefers-reduced-motion: reduce)').matches;
    setInterval(() => this.draw(), isStill ? 1_500 : 100);
  }

  private async poll(): Promise<void> {
    const order = this.details.open ? { kind: 'message-trace', sinceMs: this.memory.nowMs } : { kind: 'message-trace' };
    const response = await sendCommand<{ readonly replicas: readonly MessageTrace[] }>(this.access, order);
    if (response.kind !== 'done') return;
    const { replicas } = response.body;
    this.memory.add(replicas, this.window(this.memory.nowMs - delayMs));
    this.replicas = [...new Set([...this.replicas, ...replicas.map(({ replica }) => replica)])].sort();
    this.onLogs(replicas);
  }

  private begin(): void {
    this.play = { fromMs: this.memory.nowMs - delayMs, sinceMs: performance.now() };
    this.election = this.speed.value === 'election' ? this.memory.lastElection() : undefined;
    const isMissing = this.speed.value === 'election' && this.election === undefined;
    showText(
      byId('trace-hint'),
      isMissing
        ? 'No election was recorded in the last 30 seconds. Kill the leader, then choose this option again.'
        : '',
    );
  }

  private window(liveMs: number): TimeSpan {
    if (this.election !== undefined) {
      const { fromMs, toMs } = this.election;
      const marginMs = Math.max(5, (toMs - fromMs) / 8);
      return { fromMs: fromMs - marginMs, toMs: toMs + 2 * marginMs };
    }
    const slowness = Number(this.speed.value) || 1;
    const playedMs = this.play.fromMs + (performance.now() - this.play.sinceMs) / slowness;
    const toMs = slowness === 1 ? liveMs : Math.min(liveMs, playedMs);
    return { fromMs: toMs - spanMs / slowness, toMs };
  }

  private draw(): void {
    if (!this.details.open || document.hidden) return;
    const liveMs = this.memory.nowMs - delayMs;
    const { fromMs, toMs } = this.window(liveMs);
    const deliveries = this.memory.between(fromMs, toMs);
    const arrows = deliveries
      .map(({ sentMs, heardMs, ...message }) => ({
        ...message,
        sentAt: sentMs ?? heardMs ?? liveMs,
        receivedAt: heardMs,
      }))
      .filter(({ sentAt, receivedAt }) => receivedAt !== undefined || liveMs - sentAt > lostAfterMs);
    drawTrace(this.chart, arrows, { lanes: this.replicas, laneHeightPx: 62, fromAt: fromMs, toAt: toMs });
    const names = byId('trace-replicas');
    if (names.childElementCount !== this.replicas.length)
      names.replaceChildren(...this.replicas.map((id) => element('li', '', id)));
    const votes = deliveries.filter(({ kind, heardMs }) => kind === 'vote' && heardMs !== undefined).slice(-linesMax);
    showText(byId('trace-votes'), votes.map(({ from, to, text }) => `${from} to ${to}: “${text}”`).join('\n'));
  }
}
