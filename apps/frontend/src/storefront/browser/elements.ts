export function part<T extends Element = HTMLElement>(root: ParentNode, selector: string): T {
  const found = root.querySelector<T>(selector);
  if (!found) throw new Error(`The page has no "${selector}".`);
  return found;
}

export function withText<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, text: string): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag);
  element.textContent = text;
  return element;
}

/** Gives the focus to a list item itself. On its button, the next key press would do what the shopper did not choose. */
export function focusItem(item: HTMLElement, options?: FocusOptions): void {
  item.tabIndex = -1;
  item.focus(options);
}
