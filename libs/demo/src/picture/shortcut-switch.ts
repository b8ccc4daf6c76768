// Runs the checkbox that turns a page's single-letter shortcuts off (WCAG 2.1.4). The pages of the lab share the choice.

import { byId, part } from './page-elements.js';

const storageKey = 'lab-shortcuts';

const label = byId('shortcut-switch');
const checkbox = part<HTMLInputElement>(label, 'input');
/** Catches the buttons that the page adds while the shortcuts are off. */
const additions = new MutationObserver(withdrawHints);

function isLetter(key: string): boolean {
  return /^\p{L}$/u.test(key);
}

/** Stops screen readers from offering the shortcuts. */
function withdrawHints(): void {
  for (const control of document.querySelectorAll<HTMLElement>('[aria-keyshortcuts]')) {
    const key = control.getAttribute('aria-keyshortcuts') ?? '';
    if (!isLetter(key)) continue;
    control.dataset['shortcutOff'] = key;
    control.removeAttribute('aria-keyshortcuts');
  }
}

function restoreHints(): void {
  for (const control of document.querySelectorAll<HTMLElement>('[data-shortcut-off]')) {
    control.setAttribute('aria-keyshortcuts', control.dataset['shortcutOff'] ?? '');
    delete control.dataset['shortcutOff'];
  }
}

function showHints(): void {
  if (checkbox.checked) {
    additions.disconnect();
    restoreHints();
  } else {
    additions.observe(document.body, { subtree: true, childList: true });
    withdrawHints();
  }
}

function loadChoice(): void {
  try {
    checkbox.checked = localStorage.getItem(storageKey) !== 'off';
  } catch {
    // The browser blocks storage, so the checkbox keeps its default.
  }
  showHints();
}

function saveChoice(): void {
  try {
    localStorage.setItem(storageKey, checkbox.checked ? 'on' : 'off');
  } catch {
    // The browser blocks storage, so the choice lasts until the page is closed.
  }
  showHints();
}

// No other listener receives the key. The browser's own action, such as choosing an option by its initial, remains.
addEventListener(
  'keydown',
  (event) => {
    if (!checkbox.checked && isLetter(event.key)) event.stopImmediatePropagation();
  },
  { capture: true },
);
addEventListener('storage', ({ key }) => key === storageKey && loadChoice());
checkbox.addEventListener('change', saveChoice);
loadChoice();
// The checkbox appears only once it works.
label.hidden = false;
