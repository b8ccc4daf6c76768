import type { MemberSetting } from './field.js';

/**
 * The three order replicas of a single-machine deployment, on the ports used when the frontend has its default port.
 */
export const localReplicas: readonly MemberSetting[] = [1, 2, 3].map((number) => ({
  id: `order-${number}`,
  url: `http://127.0.0.1:${8090 + number}`,
  priority: number,
}));
