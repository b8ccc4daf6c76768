import { describe, expect, it } from '@jest/globals';

import { Readiness } from './readiness.js';

describe('Readiness', () => {
  it('is ready when no check is registered', async () => {
    expect(await new Readiness().report()).toEqual({ ready: true, checks: {} });
  });

  it('is not ready when a check fails or throws, and reports the reason for each check', async () => {
    const readiness = new Readiness();
    readiness.register('log', () => ({ ready: true }));
    readiness.register('catalog', async () => ({ ready: false, reason: 'no connection' }));
    readiness.register('disk', () => {
      throw new Error('EIO');
    });

    expect(await readiness.report()).toEqual({
      ready: false,
      checks: { log: 'ready', catalog: 'no connection', disk: 'EIO' },
    });
  });

  it('stays ready but includes the warning when a passing check reports that something is missing, such as a leader', async () => {
    const readiness = new Readiness();
    readiness.register('leader', () => ({ ready: true, lacks: 'there is none' }));

    expect(await readiness.report()).toEqual({ ready: true, checks: { leader: 'there is none' } });
  });

  it('replaces a check when another is registered under the same name', async () => {
    const readiness = new Readiness();
    readiness.register('log', () => ({ ready: false, reason: 'old' }));
    readiness.register('log', () => ({ ready: true }));

    expect((await readiness.report()).ready).toBe(true);
  });

  it('is not ready once shutdown has begun', async () => {
    const readiness = new Readiness();
    readiness.register('log', () => ({ ready: true }));

    readiness.drain();

    expect(await readiness.report()).toEqual({
      ready: false,
      checks: { shutdown: 'the process is shutting down', log: 'ready' },
    });
  });
});
