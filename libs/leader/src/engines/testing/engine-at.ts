import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { etcd } from '../etcd/index.js';
import { postgres } from '../postgres/index.js';

export function engineAt(server: string, options: { readonly leaseMs?: number } = {}): SharedLogEngine {
  return server.startsWith('etcd') ? etcd(server, options) : postgres(server, options);
}
