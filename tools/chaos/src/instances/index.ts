export { PriceFleet } from './price-fleet.js';
