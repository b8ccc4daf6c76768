import type { Notice } from './messages.js';

/** Replaces the contents of `box` with the notice and its buttons. */
export function showNotice(
  box: HTMLElement,
  notice: Notice | undefined,
  onAgain: () => void,
  onDismiss: () => void,
): void {
  box.replaceChildren();
  box.dataset['tone'] = notice?.tone ?? 'plain';
  if (!notice) return;
  const text = document.createElement('span');
  text.textContent = notice.text;
  box.append(text);
  if (notice.again) box.append(button('again', notice.again, onAgain));
  if (notice.isDismissible) box.append(button('dismiss', 'Dismiss', onDismiss));
}

function button(className: string, label: string, onClick: () => void): HTMLButtonElement {
  const element = document.createElement('button');
  element.type = 'button';
  element.className = `button quiet small ${className}`;
  element.textContent = label;
  element.addEventListener('click', onClick);
  return element;
}
