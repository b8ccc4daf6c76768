import type { ExplanationView } from '@toystore/contracts';
import { type ProductProbe, probeProduct, fetchExplanation, fetchToyNames } from './lab-api.js';
import { element, showText } from '../picture/page-elements.js';
import { ago, servingLine } from './words.js';

interface ExplanationElements {
  readonly toy: HTMLSelectElement;
  readonly ask: HTMLButtonElement;
  readonly asked: HTMLElement;
  readonly why: HTMLElement;
  readonly version: HTMLElement;
  readonly past: HTMLElement;
}

/** Explains whether the next request for a toy would be a cache hit, and lets the user send one. */
export class ExplanationPanel {
  private names: 'missing' | 'asked' | 'known' = 'missing';

  constructor(
    private readonly elements: ExplanationElements,
    private readonly onPicked: (name: string) => void,
  ) {
    const { toy, ask, asked } = elements;
    toy.addEventListener('change', () => this.begin());
    ask.addEventListener('click', () => {
      const name = toy.value;
      void probeProduct(name).then((response) => {
        if (toy.value === name) showText(asked, describeProbe(name, response));
        return this.refresh();
      });
    });
  }

  pick(name: string): void {
    const { toy } = this.elements;
    this.offer([name]);
    if (toy.value === name) return;
    toy.value = name;
    this.begin();
  }

  async refresh(): Promise<void> {
    const { toy } = this.elements;
    if (this.names === 'missing') void this.loadNames();
    const name = toy.value;
    if (name === '') return;
    const explanation = await fetchExplanation(name);
    if (explanation !== undefined && toy.value === name) this.show(explanation);
  }

  private begin(): void {
    showText(this.elements.asked, '');
    this.onPicked(this.elements.toy.value);
    void this.refresh();
  }

  private async loadNames(): Promise<void> {
    this.names = 'asked';
    const names = await fetchToyNames();
    this.names = names === undefined ? 'missing' : 'known';
    const hadNone = this.elements.toy.value === '';
    this.offer(names ?? []);
    if (hadNone && names !== undefined) this.begin();
  }

  private offer(names: readonly string[]): void {
    const { toy, ask } = this.elements;
    const offered = new Set([...toy.options].map(({ value }) => value));
    toy.append(...names.filter((name) => !offered.has(name)).map((name) => new Option(name)));
    ask.disabled = toy.options.length === 0;
  }

  private show(explanation: ExplanationView): void {
    const { why, version, past } = this.elements;
    const { ageMs, floor } = explanation;
    showText(why, servingLine(explanation));
    showText(
      version,
      explanation.version === null || ageMs === null
        ? ''
        : `Cached: version ${explanation.version}, loaded ${ago(ageMs)} ago. Versions older than ${floor} are never stored.`,
    );
    const rows = explanation.pastRequests.map(({ outcome, because, count, lastAgoMs }) => [
      `${count} × ${outcome}`,
      because,
      `${ago(lastAgoMs)} ago`,
    ]);
    if (past.childElementCount !== rows.length)
      past.replaceChildren(...rows.map((texts) => element('tr', '', ...texts.map(() => element('td', '')))));
    rows.forEach((texts, position) =>
      texts.forEach((text, column) => showText(past.children[position]?.children[column] as HTMLElement, text)),
    );
  }
}

function describeProbe(name: string, response: ProductProbe | undefined): string {
  if (response === undefined) return 'This frontend does not respond.';
  const { status, cacheStatus, quantity } = response;
  return `${quantity === undefined ? `HTTP status ${status}` : `${quantity} × ${name}`}. Cache-Status: ${cacheStatus}`;
}
