import type { Notice } from './messages.js';

/** Replaces the contents of `box` with the notice, and with its retry button if it has one. */
export function showNotice(box: HTMLElement, notice: Notice | undefined, onAgain: () => void): void {
  box.replaceChildren();
  box.dataset['tone'] = notice?.tone ?? 'plain';
  if (!notice) return;
  const text = document.createElement('span');
  text.textContent = notice.text;
  box.append(text);
  if (!notice.again) return;
  const button = document.createElement('button');
  button.type = 'button';
  button.className = 'button quiet small again';
  button.textContent = notice.again;
  button.addEventListener('click', onAgain);
  box.append(button);
}
