import type { ProductView } from '@toystore/contracts';
import { fetchShelf } from './store-api.js';
import { type CardOptions, ToyCard } from './toy-card.js';

/** The poll interval in ms. It is multiplied by the number of pages of toys that are shown. */
const pollMs = 2_500;

interface ShelfElements {
  readonly list: HTMLElement;
  readonly count: HTMLElement;
  readonly more: HTMLButtonElement;
  readonly freshness: HTMLElement;
  readonly freshnessText: HTMLElement;
}

/**
 * The list of toys and their stock. It polls with conditional requests while the page is visible, and is refreshed
 * immediately after an order.
 */
export class Shelf {
  private readonly cards = new Map<string, ToyCard>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  private latestRequest = 0;
  private pages = 1;
  private readonly sight = new IntersectionObserver(
    (changes) => {
      for (const { target, isIntersecting } of changes)
        this.cards.get((target as HTMLElement).dataset['name'] ?? '')?.showNear(isIntersecting);
    },
    // Render a toy's order form one screen before it scrolls into view, so that a keyboard user can tab to it.
    { rootMargin: '100% 0px' },
  );

  constructor(
    private readonly elements: ShelfElements,
    private readonly cardOptions: CardOptions,
  ) {}

  start(): void {
    this.elements.list.replaceChildren(...Array.from({ length: 8 }, ghost));
    document.addEventListener('visibilitychange', () =>
      document.hidden ? clearTimeout(this.timer) : void this.refresh(),
    );
    this.elements.more.addEventListener('click', () => {
      this.pages += 1;
      void this.refresh();
    });
    void this.refresh();
  }

  async refresh(): Promise<void> {
    clearTimeout(this.timer);
    const request = ++this.latestRequest;
    const response = await fetchShelf(this.pages);
    // A late response to an earlier request must not overwrite newer stock.
    if (request !== this.latestRequest) return;
    if (response.kind === 'products') this.show(response);
    this.showFreshness(response.kind === 'products' ? 'live' : 'lost');
    for (const card of this.cards.values()) card.showReach(response.kind === 'products');
    if (!document.hidden) this.timer = setTimeout(() => void this.refresh(), pollMs * this.pages);
  }

  private show({ products, hasMore }: { readonly products: readonly ProductView[]; readonly hasMore: boolean }): void {
    this.elements.more.hidden = !hasMore;
    const names = new Set(products.map((product) => product.name));
    const sameToys = names.size === this.cards.size && [...names].every((name) => this.cards.has(name));
    for (const product of products) this.cardOf(product.name).show(product);
    // An empty catalog must still be rendered, so that the loading placeholders disappear.
    if (sameToys && names.size > 0) return;
    for (const [name, { element }] of this.cards) {
      if (names.has(name)) continue;
      this.sight.unobserve(element);
      element.remove();
      this.cards.delete(name);
    }
    this.arrange(products.map(({ name }) => this.cardOf(name).element));
    this.elements.list.setAttribute('aria-busy', 'false');
    const count = products.length === 1 ? '1 toy' : `${products.length} toys`;
    this.elements.count.textContent = hasMore ? `the first ${count}` : count;
  }

  /**
   * Puts the cards in order. Cards that are already in position are not moved, because the browser would have to
   * restyle thousands of them.
   */
  private arrange(cards: readonly HTMLElement[]): void {
    let next = this.elements.list.firstElementChild;
    for (const card of cards) {
      if (card === next) next = card.nextElementSibling;
      else this.elements.list.insertBefore(card, next);
    }
    for (const ghost of this.elements.list.querySelectorAll('.ghost')) ghost.remove();
  }

  private cardOf(name: string): ToyCard {
    const known = this.cards.get(name);
    if (known) return known;
    const card = new ToyCard(name, this.cardOptions);
    this.cards.set(name, card);
    this.sight.observe(card.element);
    return card;
  }

  private showFreshness(state: 'live' | 'lost'): void {
    if (this.elements.freshness.dataset['state'] === state) return;
    this.elements.freshness.dataset['state'] = state;
    this.elements.freshnessText.textContent =
      state === 'live' ? 'Stock is live' : 'Nothing can be bought at the moment; trying again';
  }
}

function ghost(): HTMLLIElement {
  const item = document.createElement('li');
  item.className = 'ghost';
  item.setAttribute('aria-hidden', 'true');
  return item;
}
