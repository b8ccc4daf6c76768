import { part } from './elements.js';
import { describeStock, formatPrice } from './messages.js';
import { OrderForm } from './order-form.js';
import type { Purchase } from './purchase.js';
import { randomKey, type Toy } from './store-api.js';
import { blockLookOf, renderBlock } from './toy-block.js';

export interface CardOptions {
  readonly template: HTMLTemplateElement;
  readonly formTemplate: HTMLTemplateElement;
  /** Asks the shopper to confirm a purchase. */
  readonly confirm: (purchase: Purchase, onPlaced: () => void) => void;
}

/** The card of one toy, which shows its details, its stock and its order form. */
export class ToyCard {
  readonly element: HTMLLIElement;
  private form: OrderForm | undefined;
  private product: Toy | undefined;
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

  show(product: Toy): void {
    const before = this.product;
    const { price, currency } = product;
    this.product = product;
    if (before?.price !== price || before.currency !== currency) {
      this.text('.toy-price', currency === undefined ? '' : formatPrice(price, currency));
      this.enable();
    }
    if (before?.quantity === product.quantity) return;
    const stock = describeStock(product.quantity);
    this.element.dataset['stock'] = stock.level;
    const line = part(this.element, '.toy-stock');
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

  private buy(quantity: number): void {
    if (this.product?.currency === undefined) return;
    const offer = { price: this.product.price, currency: this.product.currency };
    const purchase = { name: this.name, quantity, ...this.form?.optionalContent, key: randomKey(), offer };
    this.options.confirm(purchase, () => this.form?.reset());
  }

  private enable(): void {
    this.form?.show({
      isReached: this.isReached && this.product?.currency !== undefined,
      soldOut: this.product?.quantity === 0,
    });
  }

  private text(selector: string, text: string): void {
    part(this.element, selector).textContent = text;
  }
}

function restartAnimation(element: HTMLElement, className: string): void {
  element.classList.remove(className);
  void element.offsetWidth;
  element.classList.add(className);
}
