import { IncomingMessage } from 'node:http';

import { currentResponse } from './pipelined-requests.js';

/**
 * A request that takes over its connection only if no earlier response is pending, and never for CONNECT. Otherwise it
 * is an ordinary request, whose response waits for its turn. An `upgrade` listener writes straight to the socket.
 *
 * `shouldUpgradeCallback` would not do: Node.js skips it for CONNECT, and the host of the streams replaces it.
 */
export class UpgradeAwareRequest extends IncomingMessage {
  // The fields are only declared, because the inherited constructor already calls the setter.
  /** Whether the client has asked to switch protocols. */
  declare offersUpgrade: true | undefined;
  declare private mayUpgrade: boolean;

  /** Node.js sets this property after it has parsed the headers, and hands the socket over if it then reads true. */
  get upgrade(): boolean {
    return this.mayUpgrade && this.method !== 'CONNECT';
  }

  set upgrade(isWanted: boolean | null) {
    if (isWanted === true) this.offersUpgrade = true;
    this.mayUpgrade = isWanted === true && currentResponse(this.socket) === undefined;
  }
}
