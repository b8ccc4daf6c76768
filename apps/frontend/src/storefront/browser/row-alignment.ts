/**
 * Lines up the order forms in each row of cards, by adding space below the shorter names. A CSS subgrid cannot do this,
 * because `content-visibility` disables it. Stretching the cards would move a row's buttons whenever one has a message.
 */
export class RowAlignment {
  /** Only the cards near the viewport are measured, because a shop may have thousands. */
  private readonly near: Set<HTMLElement> = new Set();
  private isScheduled: boolean = false;

  /** Aligns the rows again whenever the size of their list changes. */
  watch(list: HTMLElement): void {
    new ResizeObserver(() => this.schedule()).observe(list);
  }

  setNear(card: HTMLElement, isNear: boolean): void {
    if (isNear) this.near.add(card);
    else this.near.delete(card);
    this.schedule();
  }

  schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    requestAnimationFrame(() => {
      this.isScheduled = false;
      this.align();
    });
  }

  private align(): void {
    const measured = [...this.near].flatMap((card) => {
      const facts = card.querySelector<HTMLElement>('.toy-facts');
      return facts ? { facts, top: card.offsetTop, height: facts.getBoundingClientRect().height } : [];
    });
    const tallest = new Map<number, number>();
    for (const { top, height } of measured) tallest.set(top, Math.max(tallest.get(top) ?? 0, height));
    for (const { facts, top, height } of measured)
      facts.style.marginBlockEnd = `${(tallest.get(top) ?? height) - height}px`;
  }
}
