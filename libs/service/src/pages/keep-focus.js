/* global document, MutationObserver, queueMicrotask */

// Moves the focus to the nearest container when the focused element is removed, hidden or disabled. The browser would
// drop the focus, and a keyboard user would lose their place. Another button never gets it, because the user's next key
// press would then do something that they did not choose.

const containers = 'li, ul, ol, details, section, aside, main, [tabindex="-1"]';

/**
 * The focused element, followed by its ancestors. They are recorded in advance, because a removed element has none.
 *
 * @type {HTMLElement[]}
 */
let path = [];

/**
 * The container that is focusable only for as long as it has the focus.
 *
 * @type {HTMLElement | undefined}
 */
let temporary;

/** @param {HTMLElement | null} focused */
function record(focused) {
  if (temporary !== focused) {
    const previous = temporary;
    temporary = undefined;
    previous?.removeAttribute('tabindex');
  }
  path = [];
  for (let element = focused; element !== null; element = element.parentElement) path.push(element);
}

/**
 * @param {HTMLElement} element
 * @returns {boolean}
 */
function isAvailable(element) {
  return element.isConnected && !element.matches(':disabled') && (element.checkVisibility?.() ?? true);
}

function keepFocus() {
  const active = document.activeElement === document.body ? null : document.activeElement;
  // A window in the background receives no focus events.
  if (active !== null && active !== path[0]) record(active);
  const [focused, ...ancestors] = path;
  if (focused === undefined) return;
  if (isAvailable(focused)) {
    // The user has left the element, for example with a click on the background.
    if (active === null) record(null);
    return;
  }
  const container = ancestors.find((ancestor) => ancestor.matches(containers) && isAvailable(ancestor)) ?? null;
  record(container);
  if (container === null) return;
  if (!container.hasAttribute('tabindex')) {
    container.tabIndex = -1;
    temporary = container;
  }
  container.focus({ preventScroll: true });
}

document.addEventListener('focusin', (event) => record(event.target));
// A browser may send this event just before it removes the element, so the check waits for the running script.
document.addEventListener('focusout', (event) => event.relatedTarget === null && queueMicrotask(keepFocus));
new MutationObserver(keepFocus).observe(document.body, { subtree: true, childList: true, attributes: true });
