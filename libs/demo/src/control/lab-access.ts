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

/** Reloads the page when the URL fragment gets a new access token, because the browser does not reload for that. */
export function watchForAnotherAccess(): void {
  addEventListener('hashchange', () => {
    if (parseLabAccess(location.hash)) location.reload();
  });
}

// Returns the saved URL fragment with the access token, or '' if there is none or the browser blocks storage.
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
