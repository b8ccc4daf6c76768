import { describe, expect, it } from '@jest/globals';

import { withVolumeAdvice } from './volume-advice.js';

const inImage = { env: { TOYSTORE_IMAGE: '1' }, getuid: () => 1234, getgroups: () => [0] };

describe('withVolumeAdvice', () => {
  it.each(['EACCES', 'EPERM', 'EROFS'])('names the user id and group 0 in the image after %s', (code) => {
    expect(withVolumeAdvice('Denied', { code }, inImage)).toMatch(/^Denied\. .*user id 1234 in group 0/);
  });

  it('tells a user outside group 0 to join it, because access for that group would not help', () => {
    expect(withVolumeAdvice('Denied.', { code: 'EACCES' }, { ...inImage, getgroups: () => [1234] })).toMatch(
      /^Denied\. .*user id 1234 outside group 0.*Run it as 1234:0/,
    );
  });

  it('asks for no write access to a file that is only read', () => {
    expect(withVolumeAdvice('Denied', { code: 'EACCES' }, inImage, 'readable')).toMatch(/must be readable for/);
  });

  it('changes no message outside the image, or about another error', () => {
    expect(withVolumeAdvice('Denied', { code: 'EACCES' }, { ...inImage, env: {} })).toBe('Denied');
    expect(withVolumeAdvice('Full', { code: 'ENOSPC' }, inImage)).toBe('Full');
  });
});
