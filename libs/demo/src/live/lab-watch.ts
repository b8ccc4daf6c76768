import type { LabView, TrafficSettings } from '@toystore/contracts';
import { fetchLabView, type LabAccess } from '../control/lab-control.js';

const pollMs = { busy: 200, idle: 1_000 } as const;

/** Polls the process supervisor: several times a second during simulated traffic, never while the page is hidden. */
export class LabWatch {
  private timer: ReturnType<typeof setTimeout> | undefined;
  private latestRequest = 0;
  private onView: (view: LabView) => void = () => undefined;

  /** @param onReach receives after each poll whether the lab has responded */
  constructor(
    private readonly access: LabAccess,
    private readonly onReach: (isReached: boolean) => void,
  ) {}

  start(onView: (view: LabView) => void): void {
    this.onView = onView;
    document.addEventListener('visibilitychange', () => void this.refresh());
    void this.refresh();
  }

  /** Polls the lab's state now. Call this after changing that state, so that the page shows it immediately. */
  async refresh(settings?: TrafficSettings | 'stop'): Promise<void> {
    clearTimeout(this.timer);
    if (document.hidden && settings === undefined) return;
    const request = (this.latestRequest += 1);
    const response = await fetchLabView(this.access, settings);
    // A slow response must not overwrite a newer one.
    if (request !== this.latestRequest) return;
    this.onReach(response.kind !== 'unanswered');
    if (response.kind === 'done') this.onView(response.body);
    const isIdle = response.kind !== 'done' || response.body.traffic.state === 'idle';
    this.timer = setTimeout(() => void this.refresh(), isIdle ? pollMs.idle : pollMs.busy);
  }
}
