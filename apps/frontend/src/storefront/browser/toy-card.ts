import type { Checkout } from './checkout.js';
import { showNotice } from './notice-box.js';
import { OrderForm } from './order-form.js';
import type { Offer, PurchaseState } from './purchase.js';
import { randomKey, type Toy } from './store-api.js';
import { blockLookOf, renderBlock } from './toy-block.js';
import { formatPrice, describeStock, noticeFor } from './messages.js';

/** A shopper needs this long to notice a new price, in ms. */
const noticeMs = 1_500;

export interface CardOptions {
  readonly template: HTMLTemplateElement;
  readonly formTemplate: HTMLTemplateElement;
  readonly checkout: Checkout;
}

/** The card of one toy, which shows its details, its stock and the state of the current purchase. */
export class ToyCard {
  readonly element: HTMLLIElement;
  private form: OrderForm | undefined;
  private product: Toy | undefined;
  private offer: Offer | undefined;
  /** The offer that the card showed before, for as long as the shopper may not have noticed the change. */
  private replaced: { readonly offer: Offer; readonly untilMs: number } | undefined;
  private isReached = true;
  private isRemoved: boolean = false;

  constructor(
    private readonly name: string,
    private readonly options: CardOptions,
  ) {
    this.element = part(document.importNode(options.template.content, true), '.toy');
    // The hue is set through the CSSOM, because the content security policy blocks style attributes in markup.
    this.element.style.setProperty('--hue', String(blockLookOf(name).hue));
    this.element.dataset['name'] = name;
    this.text('.toy-name', name);
    if (this.state.kind !== 'idle') this.showPurchase();
  }

  /** Whether the card shows a purchase that is unfinished or was rejected, which the shopper must be able to read. */
  get needsAttention(): boolean {
    return this.state.kind !== 'idle' && this.state.kind !== 'placed';
  }

  private get state(): PurchaseState {
    return this.options.checkout.stateOf(this.name);
  }

  /**
   * Adds the picture and the form when the card is near the viewport, and removes the form when it no longer is.
   * Off-screen forms are costly: after every change, a browser inspects each form for autofill, and recomputes the
   * layout for each form that is off screen.
   */
  showNear(isNear: boolean): void {
    if (!isNear) {
      if (this.form?.hasFocus === false) this.form.element.remove();
      return;
    }
    const picture = part(this.element, '.toy-picture');
    if (picture.childElementCount === 0) picture.append(renderBlock(blockLookOf(this.name)));
    this.form ??= this.createForm();
    this.enable();
    const place = part(this.element, '.toy-order');
    if (place.childElementCount === 0) place.append(this.form.element);
  }

  show(product: Toy): void {
    const before = this.isRemoved ? undefined : this.product;
    const { price, currency } = product;
    this.product = product;
    this.isRemoved = false;
    this.showOffer(currency === undefined ? undefined : { price, currency });
    if (before?.quantity === product.quantity) return;
    const stock = describeStock(product.quantity);
    this.element.dataset['stock'] = stock.level;
    const line = part<HTMLElement>(this.element, '.toy-stock');
    line.dataset['stock'] = stock.level;
    this.text('.toy-stock-text', stock.text);
    if (before && this.element.isConnected) restartAnimation(line, 'changed');
    this.enable();
  }

  /** Shows that the store no longer lists the toy. */
  showRemoved(): void {
    this.isRemoved = true;
    this.showOffer(undefined);
    this.element.dataset['stock'] = part<HTMLElement>(this.element, '.toy-stock').dataset['stock'] = 'none';
    this.text('.toy-stock-text', 'No longer sold');
    this.enable();
  }

  /** Disables buying while the store is unreachable. An order that is already in flight continues. */
  showReach(isReached: boolean): void {
    if (this.isReached === isReached) return;
    this.isReached = isReached;
    this.enable();
  }

  showPurchase(): void {
    this.notice(noticeFor(this.state));
    this.enable();
    if (this.state.kind === 'placed') this.form?.reset();
    if (this.state.kind === 'refused' && this.state.offer) {
      this.showOffer(this.state.offer);
      this.replaced = undefined;
    }
  }

  private createForm(): OrderForm {
    const form = new OrderForm(this.options.formTemplate, {
      name: this.name,
      stock: () => this.product?.quantity ?? 1,
      onBuy: (quantity) => this.buy(quantity),
    });
    form.element.addEventListener('misdirected', () =>
      this.notice({
        tone: 'warn',
        text: `The page moved, so nothing was ordered. To buy ${this.name}, press Buy again.`,
      }),
    );
    // A shopper who brings the mouse to the button only now is looking at the new price.
    part<HTMLElement>(form.element, '.buy').addEventListener('pointerenter', ({ pointerType }) => {
      if (pointerType === 'mouse') this.replaced = undefined;
    });
    return form;
  }

  private showOffer(offer: Offer | undefined): void {
    if (offer?.price === this.offer?.price && offer?.currency === this.offer?.currency) return;
    const seen = this.seenOffer();
    this.replaced = seen && { offer: seen, untilMs: performance.now() + noticeMs };
    this.offer = offer;
    this.text('.toy-price', offer ? formatPrice(offer.price, offer.currency) : '');
    this.enable();
  }

  /** The offer that a press of Buy accepts. Just after a rise or a change of currency, it is still the earlier one. */
  private seenOffer(): Offer | undefined {
    const { offer, replaced } = this;
    if (replaced === undefined || performance.now() >= replaced.untilMs) return offer;
    return offer?.currency === replaced.offer.currency && offer.price <= replaced.offer.price ? offer : replaced.offer;
  }

  private buy(quantity: number | undefined): void {
    const offer = this.seenOffer();
    if (quantity === undefined) this.notice({ tone: 'bad', text: 'Choose a whole number from 1 to 100000.' });
    else if (offer !== undefined)
      this.options.checkout.take(this.name, {
        kind: 'buy',
        purchase: { name: this.name, quantity, ...this.form?.optionalContent, key: randomKey(), offer },
      });
  }

  private enable(): void {
    this.form?.show({
      purchase: this.state,
      isReached: this.isReached && this.offer !== undefined,
      soldOut: this.product?.quantity === 0,
      isRemoved: this.isRemoved,
    });
  }

  private notice(notice: ReturnType<typeof noticeFor>): void {
    showNotice(
      part<HTMLElement>(this.element, '.toy-result'),
      notice,
      () => this.options.checkout.take(this.name, { kind: 'check_again' }),
      () => this.options.checkout.take(this.name, { kind: 'dismissed' }),
    );
  }

  private text(selector: string, text: string): void {
    part(this.element, selector).textContent = text;
  }
}

function part<T extends Element = Element>(root: ParentNode, selector: string): T {
  const found = root.querySelector<T>(selector);
  if (!found) throw new Error(`The page has no "${selector}".`);
  return found;
}

function restartAnimation(element: HTMLElement, className: string): void {
  element.classList.remove(className);
  void element.offsetWidth;
  element.classList.add(className);
}
