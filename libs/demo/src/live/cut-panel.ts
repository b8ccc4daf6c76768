import type { LabView } from '@toystore/contracts';
import { byId, element } from '../picture/page-elements.js';
import { whenPressed } from './process-buttons.js';

export type CutCommand =
  | { readonly kind: 'cut'; readonly a: string; readonly b: string; readonly oneWay: boolean; readonly refuse: false }
  | { readonly kind: 'heal'; readonly pair: { readonly a: string; readonly b: string } };

/** Lets the user partition any two processes and heal the partition. */
export class CutPanel {
  private readonly a = byId<HTMLSelectElement>('cut-a');
  private readonly b = byId<HTMLSelectElement>('cut-b');
  private names = '';
  private cuts = '';

  constructor(private readonly onCut: (order: CutCommand) => Promise<void>) {
    const oneWay = byId<HTMLInputElement>('cut-one-way');
    whenPressed(byId<HTMLButtonElement>('cut'), () =>
      this.onCut({ kind: 'cut', a: this.a.value, b: this.b.value, oneWay: oneWay.checked, refuse: false }),
    );
  }

  show({ hasFaults, processes, cuts }: LabView): void {
    byId('cuts').dataset['offered'] = hasFaults ? 'yes' : 'no';
    this.offer(processes.map(({ name }) => name));
    const now = JSON.stringify(cuts);
    if (now === this.cuts) return;
    this.cuts = now;
    byId('cuts-in-force').replaceChildren(
      ...cuts.map(({ a, b, oneWay }) => {
        const heal = element('button', 'button quiet small', 'Reconnect');
        heal.type = 'button';
        heal.setAttribute('aria-label', `Reconnect ${a} and ${b}`);
        whenPressed(heal, () => this.onCut({ kind: 'heal', pair: { a, b } }));
        return element('li', '', `${a} ${oneWay ? '→' : '↔'} ${b}`, heal);
      }),
    );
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
