import type { Checkout, Pending } from './checkout.js';
import { focusItem, part, withText } from './elements.js';
import { formatPrice, type Notice, showNotice } from './messages.js';
import { maySendAgain } from './open-purchases.js';
import type { OrderList } from './order-list.js';
import { outcomeNotice, reminderFor, retryNotice } from './outcome-messages.js';
import { type Outcome, type Purchase, totalOf } from './purchase.js';
import { fetchOffer, randomKey } from './store-api.js';

/** "Place order" is disabled for this long, so that the second press of a double tap on Buy places nothing. */
const armingMs = 500;

export interface Confirmation {
  readonly purchase: Purchase;
  readonly known: Pending;
  readonly onPlaced?: () => void;
}

interface NextStep {
  readonly label: string;
  readonly take: () => Promise<void>;
}

interface DialogPorts {
  readonly checkout: Checkout;
  readonly orders: OrderList;
  /** Is called when the store has placed or rejected an order, so the stock or the price on the page may be outdated. */
  readonly onSettled: () => void;
}

/**
 * The only way to place an order. It shows one purchase, sends exactly that purchase on request, and shows the outcome.
 * The values change only when the shopper asks for a new confirmation.
 */
export class ConfirmationDialog {
  private readonly place: HTMLButtonElement;
  private readonly next: HTMLButtonElement;
  private readonly close: HTMLButtonElement;
  /** Is aborted when the dialog stops showing the present confirmation. */
  private showing: AbortController = new AbortController();

  constructor(
    private readonly dialog: HTMLDialogElement,
    private readonly ports: DialogPorts,
  ) {
    this.place = part(dialog, '#place-order');
    this.next = part(dialog, '#confirmation-next');
    this.close = part(dialog, '#confirmation-close');
    this.close.addEventListener('click', () => dialog.close());
  }

  open(confirmation: Confirmation): void {
    const restoreFocus = focusRestorer();
    this.dialog.onclose = (): void => {
      // The event is asynchronous, so the next confirmation may already be open.
      if (this.dialog.open) return;
      this.showing.abort();
      this.ports.orders.show();
      restoreFocus();
    };
    this.show(confirmation);
    this.dialog.showModal();
    this.dialog.scrollTop = 0;
  }

  private show(confirmation: Confirmation): void {
    const { purchase, known } = confirmation;
    this.showing.abort();
    const { signal } = (this.showing = new AbortController());
    part(this.dialog, '#confirmation-values').replaceChildren(
      ...valuesOf(purchase).flatMap(([label, value]) => [withText('dt', label), withText('dd', value)]),
    );
    showNotice(
      part(this.dialog, '#confirmation-reminder'),
      reminderFor(purchase, known, this.ports.orders.unconfirmed()),
    );
    showNotice(part(this.dialog, '#confirmation-outcome'), undefined);
    this.close.textContent = known.kind === 'not_sent' ? 'Cancel' : 'Close';
    this.next.hidden = true;
    this.place.hidden = false;
    this.place.disabled = true;
    this.place.onclick = (): void => void this.submit(confirmation, signal);
    setTimeout(() => signal.aborted || (this.place.disabled = false), armingMs);
  }

  private async submit(confirmation: Confirmation, signal: AbortSignal): Promise<void> {
    const { purchase, known } = confirmation;
    this.showOutcome({ tone: 'plain', text: 'Placing your order…' });
    const onRetry = (pending: Pending): void => this.showOutcome(retryNotice(pending));
    const outcome = await this.ports.checkout.submit(purchase, { known, signal, onRetry });
    const notice = outcomeNotice(purchase, outcome);
    if (outcome.kind === 'placed' || outcome.kind === 'rejected') this.ports.onSettled();
    if (!signal.aborted && this.dialog.open) {
      this.showOutcome(notice, this.stepAfter(outcome, confirmation, signal));
      if (outcome.kind === 'placed') confirmation.onPlaced?.();
    } else if (outcome.kind !== 'placed' && outcome.kind !== 'unconfirmed') {
      // These outcomes have no row of their own, and the shopper could assume that the order was placed.
      this.ports.orders.addFailure(purchase, notice.text);
    }
    this.ports.orders.show();
  }

  private stepAfter(outcome: Outcome, confirmation: Confirmation, signal: AbortSignal): NextStep | undefined {
    if (outcome.kind === 'not_sent' || (outcome.kind === 'unconfirmed' && maySendAgain(outcome)))
      return { label: 'Try again', take: () => this.submit({ ...confirmation, known: outcome }, signal) };
    if (outcome.kind === 'rejected' && outcome.reason !== 'insufficient_stock' && outcome.reason !== 'unknown_product')
      return this.repricing(confirmation, signal);
    return undefined;
  }

  /** Reads the price again, because the one in a rejection dates from the order's first attempt. */
  private repricing(confirmation: Confirmation, signal: AbortSignal): NextStep {
    const { purchase } = confirmation;
    const take = async (): Promise<void> => {
      this.showOutcome({ tone: 'plain', text: 'Reading the new price…' });
      const result = await fetchOffer(purchase.name);
      if (signal.aborted) return;
      if (result.kind === 'found') {
        const repriced = { ...purchase, offer: result.offer, key: randomKey() };
        this.show({ ...confirmation, purchase: repriced, known: { kind: 'not_sent' } });
      } else if (result.kind === 'absent')
        this.showOutcome(outcomeNotice(purchase, { kind: 'rejected', reason: 'unknown_product' }));
      else this.showOutcome(outcomeNotice(purchase, { kind: 'not_sent' }), step);
    };
    const step: NextStep = { label: 'Review the new total', take };
    return step;
  }

  private showOutcome(notice: Notice, step?: NextStep): void {
    const box = part(this.dialog, '#confirmation-outcome');
    // A screen reader repeats a status that is set again.
    if (box.textContent !== notice.text) showNotice(box, notice);
    this.close.textContent = 'Close';
    this.place.hidden = true;
    this.next.hidden = step === undefined;
    this.next.textContent = step?.label ?? '';
    this.next.onclick = (): void => void step?.take();
    // A long note makes the dialog scroll. The outcome is directly above the buttons.
    part(this.dialog, '.confirmation-buttons').scrollIntoView({ block: 'nearest' });
  }
}

/** Includes every field that the order sends, also one that a fork has added to the form. */
function valuesOf({ key: _key, offer, name, quantity, ...optional }: Purchase): [label: string, value: string][] {
  return [
    ['Toy', name],
    ['Quantity', String(quantity)],
    ...Object.entries(optional).map(([field, value]: [string, unknown]): [string, string] => [
      field.charAt(0).toUpperCase() + field.slice(1),
      value === true ? 'Yes' : String(value),
    ]),
    ['Total', offer ? formatPrice(totalOf(offer, quantity), offer.currency) : 'Not recorded'],
  ];
}

/**
 * The browser returns the focus to the control that opened the dialog. If that toy or order has left its list by then,
 * the returned function gives the focus to the item that has taken its place.
 */
function focusRestorer(): () => void {
  const opener = document.activeElement;
  const list = opener?.closest('ul, ol');
  const offset = [...(list?.children ?? [])].findIndex((item) => item.contains(opener));
  return () => {
    const item = list?.children[offset] ?? list?.lastElementChild;
    if (opener?.isConnected === false && item instanceof HTMLElement) focusItem(item, { preventScroll: true });
  };
}
