import type { OptionalContent } from '@toystore/contracts';
import { part } from './elements.js';
import { showNotice } from './messages.js';

const quantityMax = 100_000;

/** The form in which a shopper chooses a quantity of one toy. Its Buy button only opens the confirmation. */
export class OrderForm {
  readonly element: HTMLFormElement;
  private readonly quantity: HTMLInputElement;
  private readonly buy: HTMLButtonElement;
  private readonly addNote: HTMLButtonElement;
  private readonly noteField: HTMLElement;
  private readonly error: HTMLElement;

  constructor(
    template: HTMLTemplateElement,
    {
      name,
      stock,
      onBuy,
    }: { readonly name: string; readonly stock: () => number; readonly onBuy: (quantity: number) => void },
  ) {
    this.element = part(document.importNode(template.content, true), '.toy-form');
    this.quantity = part(this.element, '.quantity');
    this.buy = part(this.element, '.buy');
    const note = part(this.element, '.note');
    this.noteField = part(this.element, '.note-field');
    this.addNote = part(this.element, '.add-note');
    this.error = part(this.element, '.quantity-error');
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
      const button = part(this.element, `[data-step="${by}"]`);
      button.setAttribute('aria-label', label);
      button.addEventListener('click', () => this.step(by, stock()));
    }
    this.quantity.addEventListener('input', () => this.chosen() !== undefined && this.showValidity('valid'));
    this.element.addEventListener('submit', (event) => {
      event.preventDefault();
      if (this.buy.getAttribute('aria-disabled') === 'true') return;
      const quantity = this.chosen();
      this.showValidity(quantity === undefined ? 'invalid' : 'valid');
      if (quantity === undefined) this.quantity.focus();
      else onBuy(quantity);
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

  show({ isReached, soldOut }: { readonly isReached: boolean; readonly soldOut: boolean }): void {
    const blocker = !isReached ? 'Closed' : soldOut ? 'Sold out' : undefined;
    // The button uses aria-disabled, because `disabled` would make it lose the focus.
    this.buy.setAttribute('aria-disabled', String(blocker !== undefined));
    this.buy.textContent = blocker ?? 'Buy';
  }

  /** Only `reset` hides the field for the order's note again, so the form never sends text that is hidden. */
  private showNote(shown: 'button' | 'field'): void {
    this.addNote.toggleAttribute('hidden', shown !== 'button');
    this.noteField.toggleAttribute('hidden', shown !== 'field');
  }

  /** Returns the entered quantity, or undefined if it is invalid. */
  private chosen(): number | undefined {
    const quantity = /^\d{1,6}$/.test(this.quantity.value.trim()) ? Number(this.quantity.value) : 0;
    return quantity >= 1 && quantity <= quantityMax ? quantity : undefined;
  }

  private showValidity(validity: 'valid' | 'invalid'): void {
    const isInvalid = validity === 'invalid';
    this.quantity.ariaInvalid = isInvalid ? 'true' : null;
    showNotice(
      this.error,
      isInvalid ? { tone: 'bad', text: `Choose a whole number from 1 to ${quantityMax}.` } : undefined,
    );
  }

  private step(by: number, stock: number): void {
    const current = /^\d+$/.test(this.quantity.value) ? Number(this.quantity.value) : 1;
    this.quantity.value = String(Math.min(Math.max(1, current + by), Math.max(1, stock), quantityMax));
    this.showValidity('valid');
  }
}
