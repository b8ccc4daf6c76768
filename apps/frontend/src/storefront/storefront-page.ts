import { type Page, readPage } from '@toystore/service/pages';
import { applicationFolder } from '../application-folder.js';

interface StorefrontOptions {
  /** If false, the link to the /lab dashboard is left out. */
  readonly isObserved: boolean;
  readonly storeTag: string;
}

export function readStorefront({ isObserved, storeTag }: StorefrontOptions): Promise<Page> {
  const edit = (markup: string): string => {
    const tagged = markup.replace('<html', `<html data-store-tag="${storeTag}"`);
    return isObserved ? tagged : tagged.replaceAll(/<!-- lab -->.*?<!-- \/lab -->/gs, '');
  };
  return readPage(
    ['src/storefront/', 'dist/browser/storefront/browser/'].map((folder) => new URL(folder, applicationFolder)),
    { edit },
  );
}
