import { Injectable } from '@nestjs/common';
import { HmacAuthenticator } from '@toystore/service';

/** The tag is public, so it is too short to identify a secret. */
const tagBytes = 3;

/**
 * Lets a browser distinguish this store from an earlier one at the same address, whose orders may be identical. The
 * tag is derived from the cluster secret, which all frontends share and which a new data folder generates again.
 */
@Injectable()
export class StoreTag {
  readonly value: string;

  constructor(authenticator: HmacAuthenticator) {
    this.value = Buffer.from(authenticator.deriveKey('storefront tag')).toString('hex', 0, tagBytes);
  }
}
