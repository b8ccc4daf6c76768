import { polling, type Until } from '@toystore/harness';

export const until: Until = polling({ limitMs: 45_000, everyMs: 10 });
