import type { TrafficView, TrafficSettings } from '@toystore/contracts';
import { byId, figureRow, part, showText } from '../picture/page-elements.js';
import { TrafficChart } from './traffic-chart.js';
import { trafficFigures, verdictOf } from './traffic-words.js';

/** The shoppers stop automatically after this time, which is long enough to try a few faults. */
const shoppingSeconds = 180;

/** Starts and stops the simulated shoppers, and shows their results. */
export class TrafficPanel {
  private readonly button = byId<HTMLButtonElement>('shop');
  private readonly chart = new TrafficChart(byId('traffic-chart'), byId('overview-plot'));
  private readonly perSecond = byId<HTMLSelectElement>('per-second');
  private readonly orderShare = byId<HTMLSelectElement>('order-share');
  private state: TrafficView['state'] | undefined;

  constructor(private readonly onChange: (settings: TrafficSettings | 'stop') => void) {
    this.button.addEventListener('click', () => this.toggle());
  }

  toggle(): void {
    if (this.state === 'leaving') return;
    if (this.state === 'shopping') return this.onChange('stop');
    this.onChange({
      perSecond: Number(this.perSecond.value),
      orderShare: Number(this.orderShare.value),
      seconds: shoppingSeconds,
    });
  }

  show(view: TrafficView): void {
    const { state, check, wish: settings } = view;
    // Between two runs, the visitor chooses the settings. A new page starts with those of the run on its chart.
    if (settings !== null && (state !== 'idle' || this.state === undefined)) {
      choose(this.perSecond, settings.perSecond, String(settings.perSecond));
      choose(this.orderShare, settings.orderShare, `${Math.round(100 * settings.orderShare)} %`);
    }
    this.perSecond.disabled = this.orderShare.disabled = state !== 'idle';
    this.state = state;
    byId('traffic').dataset['state'] = settings === null ? 'none' : state;
    showText(byId('shop-caption'), state === 'idle' ? 'Start shoppers' : 'Stop shoppers');
    this.button.setAttribute('aria-disabled', String(state === 'leaving'));
    showText(byId('traffic-state'), stateLine(view));
    this.chart.show(view);
    const figures = byId('traffic-figures');
    trafficFigures(view).forEach(({ name, value, term }, position) => {
      const figure = figures.children[position] ?? figures.appendChild(figureRow(name, term));
      showText(part(figure, 'dd'), value);
    });
    const { tone, text } = verdictOf(view);
    byId('traffic-check').dataset['verdict'] = tone;
    showText(byId('traffic-check'), text);
    showText(byId('traffic-remarks'), check?.remarks.join(' ') ?? '');
  }
}

/** Selects the value, and adds it if a script has started the shoppers with one that the page does not offer. */
function choose(select: HTMLSelectElement, value: number, caption: string): void {
  select.value = String(value);
  if (select.selectedIndex < 0) select.add(new Option(caption, String(value), false, true));
}

function stateLine({ state, remainingMs, wish: settings }: TrafficView): string {
  switch (state) {
    case 'shopping':
      return `The shoppers stop automatically in ${Math.ceil(remainingMs / 1_000)} s.`;
    case 'leaving':
      return 'The shoppers are stopping, and all their orders are being checked.';
    case 'idle':
      return settings === null
        ? 'No shoppers are running. Start them, then break something.'
        : 'The shoppers have stopped.';
  }
}
