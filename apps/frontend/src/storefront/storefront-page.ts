import { type Page, readPage } from '@toystore/service/pages';
import { applicationFolder } from '../application-folder.js';

interface StorefrontOptions {
  /** If false, the link to the /lab dashboard is left out. */
  readonly isObserved: boolean;
  /** A validated ISO 4217 code. It is written into the markup, so the page's ETag changes with it. */
  readonly currency: string;
  readonly storeTag: string;
}

export function readStorefront({ isObserved, currency, storeTag }: StorefrontOptions): Promise<Page> {
  const edit = (markup: string): string => {
    const priced = markup.replace('data-currency="USD"', `data-currency="${currency}" data-store-tag="${storeTag}"`);
    return isObserved ? priced : priced.replaceAll(/<!-- lab -->.*?<!-- \/lab -->/gs, '');
  };
  return readPage(
    ['src/storefront/', 'dist/browser/storefront/browser/'].map((folder) => new URL(folder, applicationFolder)),
    { edit },
  );
}
