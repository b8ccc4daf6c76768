import { type Page, readPage } from '@toystore/service/pages';
import { applicationFolder } from '../application-folder.js';

/** Reads the shop's page. Without an observer, the link to the observer's page is left out. */
export function readStorefront({ isObserved }: { readonly isObserved: boolean }): Promise<Page> {
  return readPage(
    ['src/storefront/', 'dist/browser/storefront/browser/'].map((folder) => new URL(folder, applicationFolder)),
    { edit: isObserved ? undefined : (markup) => markup.replaceAll(/<!-- lab -->.*?<!-- \/lab -->/gs, '') },
  );
}
