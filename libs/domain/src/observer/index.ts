export type { Observer, ServiceEvent } from './observer.js';
