export function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  const found = document.getElementById(id);
  if (!found) throw new Error(`The page has no element "${id}".`);
  return found as T;
}

export function part<T extends Element = HTMLElement>(within: ParentNode, selector: string): T {
  const found = within.querySelector<T>(selector);
  if (!found) throw new Error(`The page has no element "${selector}".`);
  return found;
}

export function copyOf(template: HTMLTemplateElement): HTMLElement {
  const first = (template.content.cloneNode(true) as DocumentFragment).firstElementChild;
  if (!first) throw new Error(`The template "${template.id}" is empty.`);
  return first as HTMLElement;
}

/** Sets the text only if it has changed, so that selections survive and screen readers do not repeat it. */
export function showText(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

/** Shows a row of short texts, each in its own element so that it does not wrap. */
export function showTexts(element: HTMLElement, texts: readonly string[]): void {
  while (element.childElementCount > texts.length) element.lastElementChild?.remove();
  while (element.childElementCount < texts.length) element.append(document.createElement('span'));
  texts.forEach((text, position) => showText(element.children[position] as HTMLElement, text));
}

/**
 * Makes `wanted` the children of `parent`, in this order. It moves only misplaced elements, because reinserting one
 * restarts its animations. It never moves the one that contains the focus, which would be lost.
 */
export function arrange(parent: HTMLElement, wanted: readonly HTMLElement[]): void {
  const kept = new Set<Element>(wanted);
  for (const child of [...parent.children]) if (!kept.has(child)) child.remove();
  let next: Element | null = null;
  for (const element of [...wanted].reverse()) {
    const isMisplaced = element.nextElementSibling !== next && !element.contains(document.activeElement);
    if (element.parentElement !== parent || isMisplaced) parent.insertBefore(element, next);
    next = element;
  }
}

export function flash(element: HTMLElement): void {
  element.classList.remove('changed');
  void element.offsetWidth;
  element.classList.add('changed');
  element.addEventListener('animationend', () => element.classList.remove('changed'), { once: true });
}

/** A new element. Strings among its children become text, never markup. */
export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  className: string,
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const made = document.createElement(tag);
  if (className !== '') made.className = className;
  made.append(...children);
  return made;
}

/** A row of a description list, whose value is still empty. `meaning` is its tooltip. */
export function figureRow(name: string, meaning: string): HTMLElement {
  const row = element('div', '', element('dt', '', name), element('dd', ''));
  row.title = meaning;
  return row;
}
