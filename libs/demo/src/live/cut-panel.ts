import type { LabView } from '@toystore/contracts';
import { arrange, byId, element } from '../picture/page-elements.js';
import { whenPressed } from './process-buttons.js';

export type CutCommand =
  | { readonly kind: 'cut'; readonly a: string; readonly b: string; readonly oneWay: boolean; readonly refuse: false }
  | { readonly kind: 'heal'; readonly pair: { readonly a: string; readonly b: string } };

/** Lets the user partition any two processes and heal the partition. */
export class CutPanel {
  private readonly a = byId<HTMLSelectElement>('cut-a');
  private readonly b = byId<HTMLSelectElement>('cut-b');
  private names = '';
  /** The row of each partition, by its text. A row is reused, so that its button keeps the focus. */
  private rows = new Map<string, HTMLElement>();

  constructor(private readonly onCut: (order: CutCommand) => Promise<void>) {
    const oneWay = byId<HTMLInputElement>('cut-one-way');
    whenPressed(byId<HTMLButtonElement>('cut'), () =>
      this.onCut({ kind: 'cut', a: this.a.value, b: this.b.value, oneWay: oneWay.checked, refuse: false }),
    );
  }

  show({ hasFaults, processes, cuts }: LabView): void {
    byId('cuts').dataset['offered'] = hasFaults ? 'yes' : 'no';
    this.offer(processes.map(({ name }) => name));
    const before = this.rows;
    this.rows = new Map(
      cuts.map((cut) => {
        const text = `${cut.a} ${cut.oneWay ? '→' : '↔'} ${cut.b}`;
        return [text, before.get(text) ?? this.newRow(text, cut)];
      }),
    );
    arrange(byId('cuts-in-force'), [...this.rows.values()]);
  }

  private newRow(text: string, { a, b }: LabView['cuts'][number]): HTMLElement {
    const heal = element('button', 'button quiet small', 'Reconnect');
    heal.type = 'button';
    heal.setAttribute('aria-label', `Reconnect ${a} and ${b}`);
    whenPressed(heal, () => this.onCut({ kind: 'heal', pair: { a, b } }));
    return element('li', '', text, heal);
  }

  private offer(names: readonly string[]): void {
    if (names.join() === this.names) return;
    this.names = names.join();
    for (const [select, first] of [
      [this.a, 'order-3'],
      [this.b, 'order-1'],
    ] as const) {
      select.replaceChildren(...names.map((name) => new Option(name)));
      select.value = first;
    }
  }
}
