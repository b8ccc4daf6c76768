import { focusItem } from './elements.js';
import { fetchShelf, type Toy, toysPerPage } from './store-api.js';
import { type CardOptions, ToyCard } from './toy-card.js';
import { ToySearch } from './toy-search.js';

/** The poll interval in ms. It is multiplied by the number of pages of toys that are shown. */
const pollMs = 2_500;
/** A search reads the whole catalog, so its poll interval grows with the catalog, up to this many ms. */
const searchPollMsMax = 10_000;
/** A page of matches is short enough to be rendered between two keystrokes. */
const matchesPerPage = 60;

interface ShelfElements {
  readonly list: HTMLElement;
  readonly search: HTMLInputElement;
  readonly count: HTMLElement;
  readonly noMatches: HTMLElement;
  readonly noMatchesText: HTMLElement;
  readonly clearSearch: HTMLButtonElement;
  readonly more: HTMLButtonElement;
  readonly freshness: HTMLElement;
  readonly freshnessText: HTMLElement;
}

/**
 * The list of toys and their stock. It polls with conditional requests while the page is visible, and is refreshed
 * immediately after an order.
 */
export class Shelf {
  /** Includes the cards that a search hides, so that they keep what the shopper has entered. */
  private readonly cards = new Map<string, ToyCard>();
  private shown = new Set<ToyCard>();
  /** The position of the first toy that "Show more toys" is about to add. */
  private firstNewOffset: number | undefined;
  private loaded: { readonly toys: ToySearch<Toy>; readonly hasMore: boolean } | undefined;
  private query = '';
  private isReached = true;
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
    private readonly onRefreshed: () => void,
  ) {}

  start(): void {
    this.elements.list.replaceChildren(...Array.from({ length: 8 }, ghost));
    document.addEventListener('visibilitychange', () =>
      document.hidden ? clearTimeout(this.timer) : void this.refresh(),
    );
    this.elements.more.addEventListener('click', () => {
      this.firstNewOffset = this.shown.size;
      this.pages += 1;
      if (this.query === '') void this.refresh();
      else this.show();
    });
    this.elements.search.addEventListener('input', () => this.search(this.elements.search.value.trim()));
    this.elements.clearSearch.addEventListener('click', () => {
      this.elements.search.value = '';
      this.elements.search.focus();
      this.search('');
    });
    this.query = this.elements.search.value.trim();
    void this.refresh();
  }

  async refresh(): Promise<void> {
    clearTimeout(this.timer);
    const request = ++this.latestRequest;
    const response = await fetchShelf(this.query === '' ? this.pages : Infinity);
    // A late response to an earlier request must not overwrite newer stock.
    if (request !== this.latestRequest) return;
    this.isReached = response.kind === 'products';
    if (response.kind === 'products') {
      this.loaded = { toys: new ToySearch(response.products), hasMore: response.hasMore };
      this.dropUnlisted(response.products);
    }
    this.show();
    this.showFreshness(response.kind === 'products' && response.currency !== undefined ? 'live' : 'lost');
    this.onRefreshed();
    const delayMs = this.pollDelayMs(response.kind === 'products' ? response.products.length : 0);
    if (!document.hidden) this.timer = setTimeout(() => void this.refresh(), delayMs);
  }

  private dropUnlisted(products: readonly Toy[]): void {
    const names = new Set(products.map(({ name }) => name));
    for (const name of this.cards.keys()) if (!names.has(name)) this.cards.delete(name);
  }

  private pollDelayMs(toyCount: number): number {
    if (this.query === '') return pollMs * this.pages;
    return Math.min(pollMs * Math.max(1, toyCount / toysPerPage), searchPollMsMax);
  }

  private search(query: string): void {
    if (query === this.query) return;
    const needsOtherPages = this.query === '' || query === '';
    this.query = query;
    this.pages = 1;
    this.firstNewOffset = undefined;
    this.show();
    if (needsOtherPages) void this.refresh();
  }

  private show(): void {
    if (this.loaded === undefined) return;
    const isSearch = this.query !== '';
    const matches = this.loaded.toys.find(this.query);
    const products = matches.slice(0, this.pages * (isSearch ? matchesPerPage : toysPerPage));
    this.showCards(products);
    this.focusFirstNew(products);
    const hasMore = products.length < matches.length || (!isSearch && this.loaded.hasMore);
    this.elements.more.hidden = !hasMore;
    this.elements.noMatches.hidden = !isSearch || matches.length > 0 || this.loaded.hasMore;
    this.elements.noMatchesText.textContent = `The store has no toy that matches “${this.query}”.`;
    const count = isSearch
      ? this.describeMatches(matches.length)
      : `${hasMore ? 'the first ' : ''}${countToys(products.length)}`;
    // A screen reader repeats a status that is set again.
    if (this.elements.count.textContent !== count) this.elements.count.textContent = count;
  }

  private describeMatches(count: number): string {
    if (this.loaded?.hasMore) return this.isReached ? 'Searching…' : 'Search incomplete; trying again';
    return count === 0 ? 'No toy matches your search' : `${countToys(count)} found`;
  }

  private showCards(products: readonly Toy[]): void {
    const before = this.shown;
    this.shown = new Set();
    for (const product of products) {
      const card = this.cardOf(product.name);
      card.show(product);
      card.showReach(this.isReached);
      this.shown.add(card);
      if (!before.has(card)) this.sight.observe(card.element);
    }
    const leaving = new Set([...before].filter((card) => !this.shown.has(card)).map(({ element }) => element));
    this.focusNeighbour(leaving);
    for (const element of leaving) {
      this.sight.unobserve(element);
      element.remove();
    }
    this.arrange([...this.shown].map(({ element }) => element));
    this.elements.list.setAttribute('aria-busy', 'false');
  }

  private focusFirstNew(products: readonly Toy[]): void {
    const first = this.firstNewOffset === undefined ? undefined : products[this.firstNewOffset];
    if (first === undefined) return;
    this.firstNewOffset = undefined;
    // The shopper may have moved on while the toys were loading.
    if (document.activeElement === this.elements.more) focusItem(this.cardOf(first.name).element);
  }

  /** If the focus is in a card that is about to be removed, gives it to the next card that stays, or else the previous. */
  private focusNeighbour(leaving: ReadonlySet<Element>): void {
    const focused = document.activeElement?.closest('.toy');
    if (!focused || !leaving.has(focused)) return;
    const cards = [...this.elements.list.querySelectorAll<HTMLElement>('.toy')];
    const offset = cards.findIndex((card) => card === focused);
    const neighbour = [...cards.slice(offset), ...cards.slice(0, offset).reverse()].find((card) => !leaving.has(card));
    if (neighbour) focusItem(neighbour, { preventScroll: true });
  }

  /**
   * Puts the cards in order. Cards that are already in position are not moved, because the browser would have to
   * restyle thousands of them. The card with the focus is never moved, because it would lose the focus.
   */
  private arrange(cards: readonly HTMLElement[]): void {
    let next = this.elements.list.firstElementChild;
    for (const card of cards) {
      if (card === next || card.contains(document.activeElement)) next = card.nextElementSibling;
      else this.elements.list.insertBefore(card, next);
    }
    for (const ghost of this.elements.list.querySelectorAll('.ghost')) ghost.remove();
  }

  private cardOf(name: string): ToyCard {
    const known = this.cards.get(name);
    if (known) return known;
    const card = new ToyCard(name, this.cardOptions);
    this.cards.set(name, card);
    return card;
  }

  private showFreshness(state: 'live' | 'lost'): void {
    // A screen reader announces this status whenever it is set.
    if (this.elements.freshness.dataset['state'] === state) return;
    this.elements.freshness.dataset['state'] = state;
    this.elements.freshnessText.textContent =
      state === 'live' ? 'Stock is live' : 'Nothing can be bought at the moment; trying again';
  }
}

function countToys(count: number): string {
  return count === 1 ? '1 toy' : `${count} toys`;
}

function ghost(): HTMLLIElement {
  const item = document.createElement('li');
  item.className = 'ghost';
  item.setAttribute('aria-hidden', 'true');
  return item;
}
