export { etcd, type EtcdOptions } from './etcd.js';
export type { EtcdCredentials, EtcdPasswordFile } from './etcd-credentials.js';
export type { EtcdTls } from './etcd-gateway.js';
