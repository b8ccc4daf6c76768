import type { OptionalContent } from '@toystore/contracts';
import { isOpen, mayBuy, type PurchaseState } from './purchase.js';

const quantityMax = 100_000;

/** The form in which a shopper chooses a quantity of one toy and buys it. */
export class OrderForm {
  readonly element: HTMLFormElement;
  private readonly quantity: HTMLInputElement;
  private readonly buy: HTMLButtonElement;
  private readonly addNote: HTMLButtonElement;
  private readonly noteField: HTMLElement;

  constructor(
    template: HTMLTemplateElement,
    {
      name,
      stock,
      onBuy,
    }: { readonly name: string; readonly stock: () => number; readonly onBuy: (quantity: number | undefined) => void },
  ) {
    const fragment = document.importNode(template.content, true);
    const part = <T extends Element>(selector: string): T => {
      const found = fragment.querySelector<T>(selector);
      if (!found) throw new Error(`The page has no "${selector}".`);
      return found;
    };
    this.element = part('.toy-form');
    this.quantity = part('.quantity');
    this.buy = part('.buy');
    const note = part<HTMLTextAreaElement>('.note');
    this.noteField = part('.note-field');
    this.addNote = part('.add-note');
    this.addNote.setAttribute('aria-label', `Add a note for ${name}`);
    this.addNote.addEventListener('click', () => {
      this.showNote('field');
      note.focus();
    });
    this.quantity.setAttribute('aria-label', `Quantity of ${name}`);
    this.buy.setAttribute('aria-label', `Buy ${name}`);
    for (const [by, label] of [
      [-1, `One ${name} fewer`],
      [1, `One ${name} more`],
    ] as const) {
      const button = part(`[data-step="${by}"]`);
      button.setAttribute('aria-label', label);
      button.addEventListener('click', () => this.step(by, stock()));
    }
    this.element.addEventListener('submit', (event) => {
      event.preventDefault();
      if (this.buy.getAttribute('aria-disabled') !== 'true') onBuy(this.chosen());
    });
  }

  /**
   * The non-empty values of the form's fields other than the quantity, by field name. A checked box without a `value`
   * attribute is `true`, and every other value is text.
   */
  get optionalContent(): OptionalContent {
    const boxes = this.element.querySelectorAll<HTMLInputElement>('input[type=checkbox]:checked:not([value])');
    const flags = new Set([...boxes].map(({ name }) => name));
    const typed = [...new FormData(this.element)].map(([field, value]) => [
      field,
      flags.has(field) || String(value).trim(),
    ]);
    return Object.fromEntries(
      typed.filter(([field, value]) => field !== 'quantity' && value !== ''),
    ) as OptionalContent;
  }

  get hasFocus(): boolean {
    return this.element.contains(document.activeElement);
  }

  reset(): void {
    this.element.reset();
    this.showNote('button');
  }

  show({
    purchase,
    isReached,
    soldOut,
    isRemoved,
  }: {
    readonly purchase: PurchaseState;
    readonly isReached: boolean;
    readonly soldOut: boolean;
    readonly isRemoved: boolean;
  }): void {
    const blocker = isRemoved ? 'Gone' : !isReached ? 'Closed' : soldOut ? 'Sold out' : undefined;
    // The button uses aria-disabled, because `disabled` would make it lose the focus.
    this.buy.setAttribute('aria-disabled', String(blocker !== undefined || !mayBuy(purchase)));
    this.buy.textContent = isOpen(purchase) && purchase.kind !== 'unanswered' ? 'Ordering…' : (blocker ?? 'Buy');
  }

  /** Only `reset` hides the field for the order's note again, so the form never sends text that is hidden. */
  private showNote(shown: 'button' | 'field'): void {
    this.addNote.toggleAttribute('hidden', shown !== 'button');
    this.noteField.toggleAttribute('hidden', shown !== 'field');
  }

  /** Returns the entered quantity. If it is invalid, marks and focuses the field and returns undefined. */
  private chosen(): number | undefined {
    const quantity = /^\d{1,6}$/.test(this.quantity.value.trim()) ? Number(this.quantity.value) : 0;
    if (quantity >= 1 && quantity <= quantityMax) {
      this.quantity.removeAttribute('aria-invalid');
      return quantity;
    }
    this.quantity.setAttribute('aria-invalid', 'true');
    this.quantity.focus();
    return undefined;
  }

  private step(by: number, stock: number): void {
    const current = /^\d+$/.test(this.quantity.value) ? Number(this.quantity.value) : 1;
    this.quantity.value = String(Math.min(Math.max(1, current + by), Math.max(1, stock)));
  }
}
