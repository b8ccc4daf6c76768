import { byId, element, showText } from '../picture/page-elements.js';
import { type Run, RunView } from './run-view.js';
import { showSteps } from './step-list.js';
import { differs, isHeartbeat, isLandmark, isMove, type Step, stepsOf, formatTime, formatEvent } from './timeline.js';

const movesListedMax = 30;

/** Replays one recorded run, or two side by side. What is displayed depends only on the current step number. */
export class Player {
  private readonly root = byId('player');
  private readonly slider = byId<HTMLInputElement>('position');
  private readonly heartbeats = byId<HTMLInputElement>('heartbeats');
  private runs: readonly Run[] = [];
  private views: readonly RunView[] = [];
  private steps: readonly Step[] = [];
  private at = 0;
  private partingAt = -1;
  private brokenAt = -1;
  private timer: number | undefined;

  constructor() {
    const isStop = (step: Step, at: number): boolean => isLandmark(step) || at === this.partingAt;
    const targets: Readonly<Record<string, () => number>> = {
      first: () => 0,
      earlier: () => this.steps.findLastIndex((step, at) => at < this.at && isStop(step, at)),
      back: () => this.at - 1,
      forward: () => this.at + 1,
      later: () => this.steps.findIndex((step, at) => at === this.lastAt || (at > this.at && isStop(step, at))),
      last: () => this.lastAt,
      parting: () => this.partingAt,
      broken: () => this.brokenAt,
    };
    for (const [id, target] of Object.entries(targets)) byId(id).addEventListener('click', () => this.goTo(target()));
    byId('play').addEventListener('click', () => (this.timer === undefined ? this.play() : this.pause()));
    this.slider.addEventListener('input', () => this.goTo(this.slider.valueAsNumber));
    this.heartbeats.addEventListener('change', () => this.layOutAgain());
    this.root.addEventListener('click', ({ target }) => {
      const step = (target as Element).closest<HTMLElement>('[data-step]')?.dataset['step'];
      if (step !== undefined) this.goTo(Number(step));
    });
    addEventListener('keydown', (event) => this.press(event));
    addEventListener('resize', () => this.root.hidden || this.show(this.at));
  }

  open(runs: readonly Run[]): void {
    this.runs = runs;
    this.root.hidden = false;
    this.root.dataset['runs'] = String(runs.length);
    byId('heartbeats-choice').hidden = !runs.some(({ recording }) => recording.events.some(isHeartbeat));
    this.layOut();
    this.goTo(0);
  }

  close(): void {
    this.pause();
    this.root.hidden = true;
  }

  private get lastAt(): number {
    return this.steps.length - 1;
  }

  private layOut(): void {
    const steps = stepsOf(
      this.runs.map(({ recording }) => recording),
      { withHeartbeats: this.heartbeats.checked },
    );
    this.steps = steps;
    this.views = this.runs.map((run, side) => new RunView(run, steps, side));
    this.partingAt = steps.findIndex(differs);
    this.brokenAt = steps.findIndex(({ events }) => events.some((event) => event?.kind === 'broken'));
    this.slider.max = String(this.lastAt);
    byId('parting').hidden = this.partingAt < 0;
    byId('broken').hidden = this.brokenAt < 0;
    byId('runs').replaceChildren(...this.views.map((view) => view.element));
    const moves = steps.flatMap(({ events: [event] }, at) => (isMove(event) ? [{ at, text: event.text }] : []));
    byId('moves').replaceChildren(
      ...moves.slice(0, movesListedMax).map(({ at, text }) => {
        const button = element('button', '', text);
        button.dataset['step'] = String(at);
        return element('li', '', button);
      }),
    );
  }

  /** Recomputes the playback steps and returns to the current event, or to its time if that event is now hidden. */
  private layOutAgain(): void {
    const { atMs, events } = this.steps[this.at] as Step;
    this.layOut();
    const same = this.steps.findIndex((step) => step.events.every((event, side) => event === events[side]));
    this.goTo(same >= 0 ? same : this.steps.findLastIndex((step) => step.atMs <= atMs));
  }

  /** Clicks the button whose `aria-keyshortcuts` contains the pressed key. */
  private press(event: KeyboardEvent): void {
    if (this.root.hidden || event.ctrlKey || event.altKey || event.metaKey) return;
    const ownKeys = event.key === ' ' ? 'select, button, summary, input:not([type="range"])' : 'select';
    if (event.target instanceof Element && event.target.closest(ownKeys)) return;
    const isShifted = event.shiftKey && event.key.length > 1;
    const key = `${isShifted ? 'Shift+' : ''}${event.key === ' ' ? 'Space' : event.key}`;
    const button = this.root.querySelector<HTMLElement>(`[aria-keyshortcuts="${CSS.escape(key)}" i]:not([hidden])`);
    if (button === null) return;
    event.preventDefault();
    button.click();
    // Scroll the recorded runs into view, as far as they fit below the playback controls.
    const hiddenPx = byId('runs').getBoundingClientRect().bottom - innerHeight;
    scrollBy(0, Math.max(0, Math.min(hiddenPx, byId('moves').getBoundingClientRect().bottom)));
  }

  private goTo(at: number): void {
    this.pause();
    this.show(at);
    // This text is for screen readers. It is not announced during playback, because they could not keep up.
    const descriptions = this.steps[this.at]?.events.flatMap((event, side) =>
      event ? [`${this.runs[side]?.heading}: ${formatEvent(event)}`] : [],
    );
    showText(byId('spoken'), descriptions?.join('. ') ?? '');
  }

  /** Starts playback, which pauses automatically at a violated guarantee. */
  private play(): void {
    this.show(this.at === this.lastAt ? 0 : this.at + 1);
    if (this.at === this.brokenAt || this.at === this.lastAt) return this.goTo(this.at);
    showText(byId('play'), 'Pause');
    this.timer = setTimeout(() => this.play(), 1_000 / Number(byId<HTMLSelectElement>('speed').value));
  }

  private pause(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    showText(byId('play'), 'Play');
  }

  private show(wanted: number): void {
    const at = Math.max(0, Math.min(wanted, this.lastAt));
    this.at = at;
    const position = `Step ${at} of ${this.lastAt} · ${formatTime(this.steps[at]?.atMs ?? 0)}`;
    this.slider.value = String(at);
    this.slider.setAttribute('aria-valuetext', position);
    showText(byId('position-text'), position);
    for (const view of this.views) view.show(at);
    this.views.forEach((view, side) => view.markDifferences(this.views[1 - side] ?? view));
    showSteps(byId('steps'), this.steps, at);
    const moves = [...byId('moves').querySelectorAll('button')];
    const current = moves.findLast(({ dataset }) => Number(dataset['step']) <= at);
    for (const move of moves) move.setAttribute('aria-current', move === current ? 'step' : 'false');
  }
}
