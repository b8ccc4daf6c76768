import { describe, expect, it } from '@jest/globals';
import { classifyRelease } from './etcd-releases.js';

describe('an etcd release', () => {
  it.each([
    ['3.3.27', '3.4.38, 3.5.23, 3.6.5'],
    ['3.4.21', '3.4.38'],
    ['3.5.5', '3.5.23'],
  ])('that loses committed writes is rejected: %s', (version, better) => {
    expect(classifyRelease(version).refusal).toContain(`use ${better} or later`);
  });

  it.each([
    ['3.4.22', '3.4.38'],
    ['3.4.37', '3.4.38'],
    ['3.5.6', '3.5.23'],
    ['3.5.22', '3.5.23'],
    ['3.6.0', '3.6.5'],
    ['3.6.0-rc.5', '3.6.5'],
  ])('that may corrupt its data is accepted, with advice to upgrade: %s', (version, better) => {
    expect(classifyRelease(version)).toEqual({ advice: expect.stringContaining(`upgrade to ${better} or later`) });
  });

  it.each(['3.4.38', '3.5.23', '3.6.5', '3.7.0', '3.10.1', '4.0.0', '', 'unknown'])(
    'is accepted without a recommendation to upgrade if it has no known problems (version %j)',
    (version) => {
      expect(classifyRelease(version)).toEqual({});
    },
  );
});
