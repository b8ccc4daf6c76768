import { describe, expect, it } from '@jest/globals';

import { HmacAuthenticator } from './hmac-authenticator.js';

// 0.10.0 computes these values. If one changes, the processes reject each other during a rolling upgrade.
describe('the challenge requests and derived keys of 0.10.0', () => {
  it.each<[string, string | Uint8Array, string, string, string]>([
    [
      'the shortest secret',
      's'.repeat(32),
      '/orders',
      '4jd2RkrrgIYDT70aQEMtTU4UszZYYLdehx4kd91_h3g',
      'APs7oAARQLNmnbyzT6bdPQ0ItKVmRhnEmSDb-5sF8gs',
    ],
    [
      'a secret of one hash block',
      's'.repeat(64),
      '/orders',
      'D7V7KxAYX6uCIkjDRnNRxnSA7miK8gjytc31dCPfqGY',
      'IwSYWOQZ-7EaDyc6Hy-gjYju-5tUYzxCPnsxdx8Tyf0',
    ],
    [
      'a secret just over one hash block',
      's'.repeat(65),
      '/orders',
      '4Ef5PLOZEih-uFYhmJ36QK_lFxqjdoARlsdGxIXqw_E',
      'EM-j2o3019fcOwscEDeOTaszx_padP0CzCIkSwHNxfk',
    ],
    [
      'a long secret and message',
      's'.repeat(1000),
      `/${'a'.repeat(60_000)}`,
      'Z1tDi_6K3EXw6T8vTu_rIhOFjYrDwcOINxtvvHLez9g',
      '16OL3lUgXQosK9wcWWAWrME1klysI8zY6Rk8AEE8F7o',
    ],
    [
      'a non-ASCII secret and message',
      'é€🧸'.repeat(4),
      '/products/é€🧸',
      'MKF4AtLzO00HkvxTJKx3V_Hj0_UhoripLS5npg0hy5U',
      'SP_E2Ut2I48Iz6peXY0-QQmafKEDb41BeDVjgTEJCrM',
    ],
    [
      'a long non-ASCII secret and message',
      'é€🧸'.repeat(40),
      `/${'é€🧸'.repeat(5000)}`,
      'Pg7VldxU7zSc725KlahkLAT1ndC6q9tPaeD6XPHfn3U',
      'ARU6DAsXPjU69snK7jgyt3y_Nfwo9NA8aWKZG0dgzww',
    ],
    [
      'a secret and message that are not valid Unicode',
      Buffer.alloc(32, 0xff),
      '/\ud800',
      'yK_i_U9BPMdPKvPew7VvV0558HcF0HsmIxz6sEhEU9s',
      'czLXqsVdlRJJXG6J-lh8SG_SixoFfdfaghOCBSSp4io',
    ],
  ])('are unchanged for %s', (_, secret, text, mac, key) => {
    const receiver = new HmacAuthenticator({ self: 'order-1', secret });
    const headers = { authorization: `Toystore-1 catalog:order-1:1000000:AAAAAAAAAAAAAAAA:1:${mac}` };

    const verify = () => receiver.verify({ method: 'POST', path: text, headers, body: Buffer.from('{"name":"é"}') });

    // The signature is verified first, so another one would be rejected as `bad_signature`.
    expect(verify).toThrow(expect.objectContaining({ wwwAuthenticate: expect.stringContaining('"unchallenged"') }));
    expect(Buffer.from(receiver.deriveKey(text)).toString('base64url')).toBe(key);
  });
});
