import type { TrafficView, TrafficSettings } from '@toystore/contracts';
import { byId, figureRow, part, showText } from '../picture/page-elements.js';
import { TrafficChart } from './traffic-chart.js';
import { checkLine, trafficFigures } from './traffic-words.js';

/** The shoppers stop automatically after this time, which is long enough to try a few faults. */
const shoppingSeconds = 180;

/** Starts and stops the simulated shoppers, and shows their results. */
export class TrafficPanel {
  private readonly button = byId<HTMLButtonElement>('shop');
  private readonly chart = new TrafficChart(byId('traffic-chart'), byId('overview-plot'));
  private state: TrafficView['state'] = 'idle';

  constructor(private readonly onChange: (settings: TrafficSettings | 'stop') => void) {
    this.button.addEventListener('click', () => this.toggle());
  }

  toggle(): void {
    if (this.state === 'leaving') return;
    if (this.state === 'shopping') return this.onChange('stop');
    this.onChange({
      perSecond: Number(byId<HTMLSelectElement>('per-second').value),
      orderShare: Number(byId<HTMLSelectElement>('order-share').value),
      seconds: shoppingSeconds,
    });
  }

  show(view: TrafficView): void {
    const { state, check, wish: settings } = view;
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
    const verdict = byId('traffic-check');
    verdict.dataset['verdict'] = check?.ok === false ? 'bad' : 'good';
    showText(verdict, check === null ? '' : checkLine(check));
    showText(byId('traffic-remarks'), check?.remarks.join(' ') ?? '');
  }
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
