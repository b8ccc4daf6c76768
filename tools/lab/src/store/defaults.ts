import { resolve } from 'node:path';
import { installedIn } from '../installation/installed-in.js';

const inCheckout = resolve(import.meta.dirname, '../../../../data/var');

/**
 * The default data folder: `data/var` of this checkout, whatever the working directory is. An installed store uses
 * `data/var` in the working directory instead, because the next installation empties `node_modules`.
 */
export const defaultDataDir = installedIn(inCheckout) === undefined ? inCheckout : resolve('data/var');

export const defaultPort = 8080;
