import type { LabView, TrafficWish } from '@toystore/contracts';
import { fetchLabView, type LabAccess } from '../control/lab-control.js';

const pollMs = { busy: 200, idle: 1_000 } as const;

/** Polls the lab's view: several times a second while shoppers are running, and not at all while the page is hidden. */
export class LabWatch {
  private timer: ReturnType<typeof setTimeout> | undefined;
  private latestAsk = 0;
  private latest: LabView | undefined;
  private onView: (view: LabView) => void = () => undefined;

  constructor(private readonly access: LabAccess) {}

  start(onView: (view: LabView) => void): void {
    this.onView = onView;
    document.addEventListener('visibilitychange', () => void this.refresh());
    void this.refresh();
  }

  /** Polls now. Call this after a change, so that the page shows it immediately. */
  async refresh(wish?: TrafficWish | 'stop'): Promise<void> {
    clearTimeout(this.timer);
    if (document.hidden && wish === undefined) return;
    const ask = (this.latestAsk += 1);
    const answer = await fetchLabView(this.access, wish);
    // A slow response must not overwrite a newer one.
    if (ask !== this.latestAsk) return;
    if (answer.kind === 'done') {
      this.latest = answer.body;
      this.onView(answer.body);
    }
    const isIdle = this.latest === undefined || this.latest.traffic.state === 'idle';
    this.timer = setTimeout(() => void this.refresh(), isIdle ? pollMs.idle : pollMs.busy);
  }
}
