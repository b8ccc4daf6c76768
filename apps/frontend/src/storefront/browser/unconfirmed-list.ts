import { noticeFor } from './messages.js';
import { showNotice } from './notice-box.js';
import type { PurchaseState } from './purchase.js';

/**
 * Lists the purchases that need the shopper's attention. A toy's card is not enough, because after a reload or a search
 * the page may not show that toy.
 */
export class UnconfirmedList {
  private readonly boxes = new Map<string, HTMLElement>();

  constructor(
    private readonly list: HTMLElement,
    private readonly onAgain: (name: string) => void,
    private readonly onDismiss: (name: string) => void,
  ) {}

  show(name: string, state: PurchaseState, { hasCard }: { readonly hasCard: boolean }): void {
    const notice = noticeFor(state);
    if ((state.kind === 'placed' && hasCard) || notice === undefined) {
      this.boxes.get(name)?.remove();
      this.boxes.delete(name);
    } else if (state.kind === 'unanswered' || !hasCard || this.boxes.has(name)) {
      const box = this.boxes.get(name) ?? this.list.appendChild(document.createElement('div'));
      this.boxes.set(name, box);
      box.className = 'notice';
      const isDismissible = notice.isDismissible === true || state.kind === 'placed';
      showNotice(
        box,
        { ...notice, text: `${name}: ${notice.text}`, isDismissible },
        () => this.onAgain(name),
        () => this.onDismiss(name),
      );
    }
  }
}
