import { servePrices } from './price-service.js';

await servePrices();
