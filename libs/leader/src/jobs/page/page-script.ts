import { pointerScript } from './pointer-script.js';
import { tokenName } from './same-origin.js';

/** Marks an error response that is this page. The script shows it, unlike the error page of a proxy. */
export const errorPageHeader = 'leader-jobs-error-page';

/**
 * The script that runs in the browser. It sends the requests of the buttons and keeps the page up to date with what the
 * server renders.
 */
export const pageScript = `
const byId = (id) => document.getElementById(id);
const here = location.origin + location.pathname;
const times = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });
const random = () => crypto.getRandomValues(new BigUint64Array(1))[0].toString(36);
const results = { run: 'A run is recorded for ', pause: 'Paused ', resume: 'Resumed ', cancel: 'Cancellation requested for the run of ', remove: 'Removed ' };
// A key stays until its run is confirmed: pressing again after a lost response adds no second run.
const keys = new Map();
const pressed = new Set();
const token = random();
let shownAt = new Date();
let refreshes = 0;
const repeatMsMax = 500;
let lastClick;
${pointerScript}
async function request(url, options) {
  const response = await fetch(url, { ...options, redirect: 'manual', signal: AbortSignal.timeout(15000) })
    .catch(() => Promise.reject(new Error('The application did not respond.')));
  if (response.ok || response.headers.has('${errorPageHeader}')) return response;
  if (response.type === 'opaqueredirect') throw new Error('Reload the page to sign in again.');
  const problem = await response.json().catch(() => ({}));
  throw new Error(problem.detail ?? 'The application responded with ' + response.status + ' ' + (problem.message ?? ''));
}

function localize(root) {
  for (const time of root.querySelectorAll('time')) time.textContent = times.format(new Date(time.dateTime));
}

// Changes only what differs, so focus, selected text and what is being typed stay.
function patch(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  if (!old.tagName || old.tagName !== fresh.tagName || old.id !== fresh.id) return old.replaceWith(fresh);
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) old.setAttribute(name, value);
  const [before, after] = [[...old.childNodes], [...fresh.childNodes]];
  after.forEach((child, offset) => (before[offset] ? patch(before[offset], child) : old.append(child)));
  for (const child of before.slice(after.length)) child.remove();
}

// A screen reader repeats what is set again.
function showText(id, text) {
  if (byId(id).textContent !== text) byId(id).textContent = text;
}

function showProblem(text) {
  byId('notice').className = 'problem';
  showText('notice', text);
}

const nameLinkOf = (element) => element.closest('tr')?.querySelector('.name');

// Returns a function that moves the focus on if its element has left the page: to the same control, the name of its row,
// the nearest remaining row, or what has replaced the table.
function holdFocus() {
  const focused = document.activeElement;
  const names = [...(focused.closest('table')?.querySelectorAll('.name') ?? [])].map(({ id }) => id);
  const at = Math.max(0, names.indexOf(nameLinkOf(focused)?.id));
  const ids = [focused.id, ...names.slice(at), ...names.slice(0, at).reverse()];
  const schedules = focused.closest('.schedules');
  const lists = schedules ? ['#' + schedules.id, 'main'] : ['main'];
  return () => {
    if (focused.isConnected) return;
    const others = lists.map((list) => document.querySelector(list + ' :is(.name, .empty)'));
    [...ids.map(byId), ...others].find((element) => element && !element.disabled)?.focus({ preventScroll: true });
  };
}

async function refresh() {
  const own = ++refreshes;
  try {
    const fresh = new DOMParser().parseFromString(await (await request(here + location.search)).text(), 'text/html');
    if (own !== refreshes) return;
    if (!fresh.getElementById('stale')) throw new Error('Reload the page to sign in again.');
    const restoreFocus = holdFocus();
    localize(fresh);
    changeLayout(() => {
      patch(document.querySelector('main'), fresh.querySelector('main'));
      showText('stale', '');
    });
    restoreFocus();
    shownAt = new Date();
  } catch (error) {
    if (own === refreshes) showText('stale', 'This page was last updated at ' + times.format(shownAt) + '. ' + error.message);
  }
}

function resultOf(action, title, { onlyStored, replayed, cancelled, pausedBy }) {
  if (onlyStored) return 'The request to ' + action + ' ' + title + ' is only stored. A leader applies it after the earlier requests, and may reject it' + (action === 'run' ? ', for example if the job is paused by then.' : '.');
  if (replayed) return 'The earlier click already recorded a run for ' + title + '.';
  if (cancelled === false) return 'That run of ' + title + ' has already ended. Nothing was cancelled.';
  if (pausedBy) return title + ' no longer has its own pause, but the pause of its handler still holds it. Resume the handler too.';
  return results[action] + title + '.';
}

async function press(button) {
  const { id, name: action, value } = button;
  const linkId = nameLinkOf(button)?.id;
  const query = new URLSearchParams(value);
  const title = query.get('name') + (query.has('id') ? ' / ' + query.get('id') : '');
  if (action === 'remove' && !confirm('Remove ' + title + '? This cannot be undone.')) return;
  if (action === 'run') query.set('key', keys.set(id, keys.get(id) ?? 'page-' + random()).get(id));
  if (!isSecureContext) document.cookie = '${tokenName}=' + token + '; SameSite=Strict; Max-Age=60';
  if (action === 'pause' || action === 'resume') ownToggle = { id, name: action };
  pressed.add(id);
  byId('notice').className = '';
  showText('notice', 'Sending the request to the leader …');
  try {
    const url = here + (here.endsWith('/') ? '' : '/') + action + '?' + query;
    const result = await (await request(url, { method: 'POST', headers: { '${tokenName}': token } })).json();
    if (!result.onlyStored) keys.delete(id);
    // Safari does not focus a button on a click.
    if (action === 'cancel' && [byId(id), document.body].includes(document.activeElement)) byId(linkId)?.focus({ preventScroll: true });
    showText('notice', resultOf(action, title, result));
  } catch (error) {
    lastClick = undefined;
    ownToggle = undefined;
    showProblem('Not confirmed. ' + error.message + (action === 'run' ? ' Clicking again does not add a second run.' : ''));
  }
  pressed.delete(id);
  await refresh();
}

async function keepFresh() {
  if (byId('live').checked && !document.hidden) await refresh();
  setTimeout(keepFresh, 2000);
}

document.addEventListener('click', (event) => {
  const { target, detail: clicks, timeStamp } = event;
  // Not every browser counts taps, and none counts keys. A key may undo a pause immediately, but not add a second run.
  const isSoon = lastClick?.id === target.id && timeStamp - lastClick.timeStamp <= repeatMsMax;
  const isRepeat = clicks > 1 || (isSoon && (clicks === 1 || target.name === 'run'));
  lastClick = { id: target.id, timeStamp };
  if (!target.matches('button')) return showText('notice', '');
  if (isRepeat || pressed.has(target.id)) return;
  if (!isMisdirected(event)) return press(target);
  lastClick = undefined;
  showProblem('This click did nothing, because the page changed under the pointer. Move the pointer to the button that you want, and click again.');
});
document.addEventListener('keydown', (event) => {
  if (event.key === 'Escape') showText('notice', '');
  if (event.repeat && event.key === 'Enter') event.preventDefault();
});
showText('zone', times.resolvedOptions().timeZone);
localize(document);
setTimeout(keepFresh, 2000);
`;
