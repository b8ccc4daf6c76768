export { OBSERVER, type Observer, type ServiceEvent } from './observer.js';
