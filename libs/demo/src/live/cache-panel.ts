import type { CachedProductView, CacheView } from '@toystore/contracts';
import { arrange, element, figureRow, flash, part, showText } from '../picture/page-elements.js';
import { ago, leaseLine, leaseExplanation } from './words.js';

interface CacheElements {
  readonly lease: HTMLElement;
  readonly slots: HTMLElement;
  readonly rest: HTMLElement;
  readonly figures: HTMLElement;
}

interface Tile {
  readonly element: HTMLElement;
  readonly button: HTMLButtonElement;
  version: string;
}

/** The maximum number of empty slots to draw, because a cache may have thousands. */
const emptySlotsMax = 14;

/** Shows the cache's slots in eviction order, and the counts of request outcomes. */
export class CachePanel {
  private readonly tiles = new Map<string, Tile>();
  private readonly empty: HTMLElement[] = [];
  private picked = '';

  constructor(
    private readonly elements: CacheElements,
    private readonly onPick: (name: string) => void,
  ) {}

  show(cache: CacheView): void {
    const { lease, slots, rest, figures } = this.elements;
    lease.dataset['state'] = cache.isLeaseInForce ? 'live' : 'lost';
    showText(part(lease, '.lease-text'), leaseLine(cache));
    if (lease.title !== leaseExplanation(cache)) lease.title = leaseExplanation(cache);
    slots.dataset['lease'] = cache.isLeaseInForce ? 'in-force' : 'none';
    const omittedCount = cache.entryCount - cache.entries.length;
    showText(rest, omittedCount > 0 ? `Not shown: ${omittedCount} more, which will be evicted before these.` : '');
    const held = new Set(cache.entries.map(({ name }) => name));
    for (const name of [...this.tiles.keys()]) if (!held.has(name)) this.tiles.delete(name);
    const tiles = cache.entries.map((entry) => this.tileOf(entry).element);
    const empty = this.emptySlots(Math.min(emptySlotsMax, Math.max(0, cache.capacity - cache.entryCount)));
    arrange(slots, [...tiles, ...empty]);
    showFigures(figures, cache);
  }

  /** Highlights the cache entry of the toy that is selected in the explanation panel. */
  mark(picked: string): void {
    this.picked = picked;
    for (const [name, { button }] of this.tiles) button.setAttribute('aria-pressed', String(name === picked));
  }

  private tileOf({ name, epoch, sequence, ageMs }: CachedProductView): Tile {
    const version = `${epoch}.${sequence}`;
    const tile = this.tiles.get(name) ?? this.newTile(name);
    if (tile.version !== version) {
      flash(tile.element);
      tile.version = version;
      tile.button.setAttribute('aria-label', `${name}, version ${version}`);
    }
    showText(part(tile.element, '.slot-age'), `${ago(ageMs)} old`);
    return tile;
  }

  private newTile(name: string): Tile {
    const button = element('button', 'slot-name', name);
    button.type = 'button';
    button.setAttribute('aria-pressed', String(name === this.picked));
    button.addEventListener('click', () => this.onPick(name));
    // The age is outside the button, because a screen reader would announce it again every second.
    const tile: Tile = { element: element('li', 'slot', button, element('span', 'slot-age')), button, version: '' };
    this.tiles.set(name, tile);
    return tile;
  }

  private emptySlots(count: number): readonly HTMLElement[] {
    while (this.empty.length < count) this.empty.push(element('li', 'slot empty', 'empty'));
    return this.empty.slice(0, count);
  }
}

function showFigures(list: HTMLElement, cache: CacheView): void {
  const figures: readonly (readonly [name: string, count: number, term: string])[] = [
    ['hits', cache.hits, 'Requests served from the cache'],
    ['misses', cache.misses, 'Requests for a toy that was not cached, which was loaded from the catalog'],
    ['joined loads', cache.joined, 'Requests that waited for a load already in flight'],
    ['bypasses', cache.passed, 'Requests that went to the catalog because the cache had no lease'],
    ['invalidations', cache.invalidations, 'Invalidations by the catalog, for example after a sale'],
    ['evictions', cache.evictions, 'Least recently used entries that were removed to make room'],
    [
      'loads not cached',
      cache.staleFillsPrevented,
      'Loads whose result was not cached, because the toy was invalidated meanwhile',
    ],
  ];
  if (list.childElementCount === 0) list.append(...figures.map(([name, , term]) => figureRow(name, term)));
  figures.forEach(([, count], position) => showText(part(list.children[position] as Element, 'dd'), String(count)));
}
