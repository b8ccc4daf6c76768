import { join } from 'node:path';

export const site = join(import.meta.dirname, '..');
export const checkout = join(site, '../../..');
/** The Markdown pages and the files that they link to, prepared for VitePress. */
export const staged = join(site, 'dist/pages');
export const built = join(site, 'dist/html');
