export { parseTrafficSettings } from './arrivals.js';
export { shoppersName } from './shopping.js';
export { Traffic, type TrafficPorts } from './traffic.js';
