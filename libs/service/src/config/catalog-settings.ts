import { baseUrl, members, type Field, type MemberSetting } from './field.js';

/** The node id of the catalog in a deployment that has only one catalog process. */
export const soleCatalogId = 'catalog';

/** The settings with which other processes locate the catalog. */
// This is a type alias because an interface has no implicit index signature, which `ConfigSchema` requires.
export type CatalogFields = {
  /** The address of the only catalog, which must have the `NODE_ID` `catalog`. */
  readonly catalogUrl: Field<string>;
  /** The `MEMBERS` of [several catalogs](docs/store/deploy.md#standby-catalogs). It overrides `CATALOG_URL`. */
  readonly catalogMembers: Field<readonly MemberSetting[]>;
};

/**
 * Declares `CATALOG_URL` for a single catalog, and `CATALOG_MEMBERS` for several. `CATALOG_MEMBERS` takes precedence.
 */
export function catalogFields(): CatalogFields {
  return {
    catalogUrl: baseUrl('CATALOG_URL', { default: 'http://127.0.0.1:8082' }),
    catalogMembers: members('CATALOG_MEMBERS', { default: [] }),
  };
}

/** Returns the configured catalogs: `catalogMembers`, or the single catalog at `catalogUrl` if that list is empty. */
export function catalogsOf(settings: {
  readonly catalogUrl: string;
  readonly catalogMembers: readonly MemberSetting[];
}): readonly MemberSetting[] {
  if (settings.catalogMembers.length > 0) return settings.catalogMembers;
  return [{ id: soleCatalogId, url: settings.catalogUrl, priority: 1 }];
}
