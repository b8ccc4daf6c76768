import { isLab, type LabAccess, parseLabAccess } from './lab-control.js';

const storageKey = 'lab-access';

/**
 * Finds the address and token of the lab (the local process supervisor) in the URL fragment, or else in browser
 * storage. The token is removed from the URL immediately, so that it is neither shown nor bookmarked. A link replaces
 * the stored token only if the lab accepts the new one.
 */
export async function findLabAccess(): Promise<LabAccess | undefined> {
  const given = location.hash;
  const access = parseLabAccess(given);
  if (access === undefined) return parseLabAccess(storedFragment());
  history.replaceState(null, '', location.pathname);
  if (!(await isLab(access))) return parseLabAccess(storedFragment());
  storeFragment(given);
  return access;
}

/** Handles a new token in the URL of the open page, which changes the fragment without loading the page. */
export function watchForAnotherAccess(): void {
  addEventListener('hashchange', () => {
    if (parseLabAccess(location.hash)) location.reload();
  });
}

// Returns the stored fragment, or an empty string if there is none or the browser blocks storage.
function storedFragment(): string {
  try {
    return sessionStorage.getItem(storageKey) ?? '';
  } catch {
    return '';
  }
}

function storeFragment(fragment: string): void {
  try {
    sessionStorage.setItem(storageKey, fragment);
  } catch {
    // The browser blocks storage, so the token is lost on reload, and the page then hides its process control buttons.
  }
}
