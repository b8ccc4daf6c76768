export { ChangeRefusedError, ChangeUnacknowledgedError } from '../instances/change-errors.js';
export type { InstanceOptions } from '../instances/instance-options.js';
export { acrossInstances } from './across-instances.js';
export type { AcrossInstances } from '../serving/other-instances.js';
