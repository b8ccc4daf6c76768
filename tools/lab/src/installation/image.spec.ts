import { describe, expect, it } from '@jest/globals';
import { containerOf } from './image.js';

const inImage = { TOYSTORE_IMAGE: '1' };

describe('containerOf', () => {
  it.each([
    [{}, 'store'],
    [{ RESTOCK: 'off', ENGINE: 'etcd://db:2379' }, 'store'],
    [{ MEMBERS: '', CATALOG_URL: '', CATALOG_MEMBERS: '' }, 'store'],
    [{ MEMBERS: 'orders' }, 'service'],
    [{ MEMBERS: 'orders', CATALOG_URL: 'catalog' }, 'service'],
    [{ MEMBERS: 'orders', CATALOG_MEMBERS: 'catalogs' }, 'service'],
    [{ CATALOG_URL: 'catalog' }, 'catalog'],
    [{ CATALOG_URL: 'catalog', MEMBERS: '' }, 'catalog'],
    [{ CATALOG_MEMBERS: 'catalogs' }, 'catalog'],
    [{ MEMBERS: 'catalogs', CATALOG_MEMBERS: 'catalogs' }, 'catalog'],
  ])("classifies a container with %j as '%s', but only for the image's toystore command", (settings, kind) => {
    expect(containerOf('/usr/local/bin/toystore', { ...inImage, ...settings })).toBe(kind);
    expect(containerOf('/opt/toystore/tools/lab/dist/main.js', { ...inImage, ...settings })).toBeUndefined();
    expect(containerOf('/usr/local/bin/toystore', settings)).toBeUndefined();
  });
});
