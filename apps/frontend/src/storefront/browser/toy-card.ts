import type { ProductView } from '@toystore/contracts';
import type { Checkout } from './checkout.js';
import { showNotice } from './notice-box.js';
import { OrderForm } from './order-form.js';
import type { PurchaseState } from './purchase.js';
import { randomKey } from './store-api.js';
import { blockLookOf, renderBlock } from './toy-block.js';
import { formatPrice, describeStock, noticeFor } from './messages.js';

export interface CardOptions {
  readonly template: HTMLTemplateElement;
  readonly formTemplate: HTMLTemplateElement;
  readonly checkout: Checkout;
}

/** The card of one toy, which shows its details, its stock and the state of the current purchase. */
export class ToyCard {
  readonly element: HTMLLIElement;
  private form: OrderForm | undefined;
  private product: ProductView | undefined;
  private isReached = true;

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
    this.form ??= new OrderForm(this.options.formTemplate, {
      name: this.name,
      stock: () => this.product?.quantity ?? 1,
      onBuy: (quantity) => this.buy(quantity),
    });
    this.enable();
    const place = part(this.element, '.toy-order');
    if (place.childElementCount === 0) place.append(this.form.element);
  }

  show(product: ProductView): void {
    const before = this.product;
    this.product = product;
    if (before?.price !== product.price) this.text('.toy-price', formatPrice(product.price));
    if (before?.quantity === product.quantity) return;
    const stock = describeStock(product.quantity);
    this.element.dataset['stock'] = stock.level;
    const line = part<HTMLElement>(this.element, '.toy-stock');
    line.dataset['stock'] = stock.level;
    this.text('.toy-stock-text', stock.text);
    if (before && this.element.isConnected) restartAnimation(line, 'changed');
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
  }

  private buy(quantity: number | undefined): void {
    if (quantity === undefined) this.notice({ tone: 'bad', text: 'Choose a whole number from 1 to 100000.' });
    else
      this.options.checkout.take(this.name, {
        kind: 'buy',
        purchase: { name: this.name, quantity, ...this.form?.optionalContent, key: randomKey() },
      });
  }

  private enable(): void {
    this.form?.show({ purchase: this.state, isReached: this.isReached, soldOut: this.product?.quantity === 0 });
  }

  private notice(notice: ReturnType<typeof noticeFor>): void {
    showNotice(part<HTMLElement>(this.element, '.toy-result'), notice, () =>
      this.options.checkout.take(this.name, { kind: 'check_again' }),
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
