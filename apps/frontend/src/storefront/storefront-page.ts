import { type Page, readPage } from '@toystore/service/pages';
import { applicationFolder } from '../application-folder.js';

interface StorefrontOptions {
  /** If false, the link to the /lab dashboard is left out. */
  readonly isObserved: boolean;
  /**
   * The frontend's own setting, a validated ISO 4217 code. Only the scripts of release 0.10.0 read it from the markup,
   * which they can meet during a rolling upgrade.
   */
  readonly currency: string | undefined;
  readonly storeTag: string;
}

export function readStorefront({ isObserved, currency, storeTag }: StorefrontOptions): Promise<Page> {
  const edit = (markup: string): string => {
    const data = `${currency === undefined ? '' : ` data-currency="${currency}"`} data-store-tag="${storeTag}"`;
    const tagged = markup.replace('<html', `<html${data}`);
    return isObserved ? tagged : tagged.replaceAll(/<!-- lab -->.*?<!-- \/lab -->/gs, '');
  };
  return readPage(
    ['src/storefront/', 'dist/browser/storefront/browser/'].map((folder) => new URL(folder, applicationFolder)),
    { edit },
  );
}
