import { join } from 'node:path';

/** The root of the checkout that contains this benchmark. */
export const thisCheckout: string = join(import.meta.dirname, '../../..');
