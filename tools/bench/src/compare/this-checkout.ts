import { join } from 'node:path';

export const thisCheckout: string = join(import.meta.dirname, '../../../..');
