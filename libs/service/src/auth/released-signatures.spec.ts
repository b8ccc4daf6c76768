import { describe, expect, it } from '@jest/globals';

import { HmacAuthenticator } from './hmac-authenticator.js';

// The previous release computes these values. If one changes, the processes reject each other during a rolling upgrade.
describe('the signatures and derived keys of the previous release', () => {
  it.each<[string, string | Uint8Array, string, string, string]>([
    [
      'the shortest secret',
      's'.repeat(32),
      '/orders',
      'nS_d8-Mvo4DtBUG9_f7TpFo8WlbQNy9FOYKF6_vrEIk',
      'APs7oAARQLNmnbyzT6bdPQ0ItKVmRhnEmSDb-5sF8gs',
    ],
    [
      'a secret of one hash block',
      's'.repeat(64),
      '/orders',
      'qexwCuCtJUsjJ9aA-yxcnU6K5p5XTtDX6wxnxOF1bxs',
      'IwSYWOQZ-7EaDyc6Hy-gjYju-5tUYzxCPnsxdx8Tyf0',
    ],
    [
      'a secret just over one hash block',
      's'.repeat(65),
      '/orders',
      'ycwskYDrtaRkeJQ6EVFyMObaIT73vbU7iWY4KGjfTyc',
      'EM-j2o3019fcOwscEDeOTaszx_padP0CzCIkSwHNxfk',
    ],
    [
      'a long secret and message',
      's'.repeat(1000),
      `/${'a'.repeat(60_000)}`,
      'BBWMYeeXRuyuAQObiTpMCHXkCddGADbFEyBDQnvXhHY',
      '16OL3lUgXQosK9wcWWAWrME1klysI8zY6Rk8AEE8F7o',
    ],
    [
      'a non-ASCII secret and message',
      'é€🧸'.repeat(4),
      '/products/é€🧸',
      'mOVOpU0FJ8Qu3f2oiOGb1qljiOVz7jgbDxHpjjoT_h0',
      'SP_E2Ut2I48Iz6peXY0-QQmafKEDb41BeDVjgTEJCrM',
    ],
    [
      'a long non-ASCII secret and message',
      'é€🧸'.repeat(40),
      `/${'é€🧸'.repeat(5000)}`,
      'kpd-ZkOtNof2hophV99g4qCNWei3VYftmd9CPxMJjzY',
      'ARU6DAsXPjU69snK7jgyt3y_Nfwo9NA8aWKZG0dgzww',
    ],
    [
      'a secret and message that are not valid Unicode',
      Buffer.alloc(32, 0xff),
      '/\ud800',
      'itL_cur_pW7YD0y0_ScFZlPOWhePFcYarKKa6DI-PdY',
      'czLXqsVdlRJJXG6J-lh8SG_SixoFfdfaghOCBSSp4io',
    ],
  ])('are unchanged for %s', (_, secret, text, mac, key) => {
    const receiver = new HmacAuthenticator({ self: 'order-1', secret });
    const headers = { authorization: `Toystore-2 catalog:order-1:0000000000000000:AAAAAAAAAAAAAAAA:1:${mac}` };

    const verify = () => receiver.verify({ method: 'POST', path: text, headers, body: Buffer.from('{"name":"é"}') });

    // The signature is verified first, so another one would be rejected as `bad_signature`.
    expect(verify).toThrow(expect.objectContaining({ wwwAuthenticate: expect.stringContaining('"unchallenged"') }));
    expect(Buffer.from(receiver.deriveKey(text)).toString('base64url')).toBe(key);
  });
});
