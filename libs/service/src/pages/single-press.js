/* global document */

// Makes a double click, a double tap or a held Enter key press one button once. The rule covers the whole page, because
// the first press can move another button under the pointer. A button with `data-repeatable` receives every press.

const repeatMsMax = 500;
const repeatPixelsMax = 24;

/** @type {{ event: MouseEvent, button: Element | null } | undefined} */
let previous;

/**
 * `detail` is the browser's click count, and 0 for a key. Not every browser counts taps, so time and place count too.
 *
 * @param {MouseEvent} event
 * @param {Element} button
 * @returns {boolean}
 */
function isRepeat(event, button) {
  if (event.detail > 1) return true;
  if (previous === undefined || event.timeStamp - previous.event.timeStamp > repeatMsMax) return false;
  const pixels = Math.hypot(event.clientX - previous.event.clientX, event.clientY - previous.event.clientY);
  return button === previous.button || (event.detail > 0 && pixels <= repeatPixelsMax);
}

document.addEventListener(
  'click',
  (event) => {
    // A keyboard shortcut clicks its button from a script.
    if (!event.isTrusted) return;
    const button = event.target.closest('button:not([data-repeatable])');
    if (button !== null && isRepeat(event, button)) {
      event.preventDefault();
      event.stopPropagation();
    }
    previous = { event, button };
  },
  { capture: true },
);

// A press that follows an edit is deliberate.
document.addEventListener('input', () => (previous = undefined));

document.addEventListener('keydown', (event) => {
  if (event.repeat && event.key === 'Enter' && !event.target.matches('textarea, [data-repeatable]'))
    event.preventDefault();
});
