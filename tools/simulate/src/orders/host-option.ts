import { Option } from 'commander';
import type { HostKind } from './store/group-host.js';

export interface HostOption {
  readonly module?: true;
}

export function hostOption(): Option {
  return new Option('--module', 'run the groups in the full LeaderModule instead of on their own');
}

export function hostOf({ module }: HostOption): HostKind {
  return module === true ? 'module' : 'bare';
}
