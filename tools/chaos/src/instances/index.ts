export { PriceFleet } from './price-fleet.js';
export { servePrices } from './price-service.js';
export { PriceTable } from './price-table.js';
export { PriceTraffic, type TrafficOptions } from './price-traffic.js';
