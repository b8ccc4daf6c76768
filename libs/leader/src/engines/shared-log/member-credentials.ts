import type { GroupConfig } from '../../group/options/parse-group-options.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { signerOf, tokensOf } from '../../wire/signing/call-tokens.js';
import { type AuthLookup, type Receiver, UnknownReceiverError } from '../../wire/signing/signature.js';
import { type AddressLog, callIdsMax } from './address-log.js';
import type { Claimant } from './log-record.js';

interface CredentialSources {
  readonly config: Pick<GroupConfig, 'auth' | 'self' | 'members'>;
  readonly callId: string | undefined;
  readonly addresses: AddressLog;
  /** Returns the leaders that the group's log names, beginning with the author of its last record. */
  readonly leaders: () => readonly Claimant[];
}

/** In a group without a secret, a leader's call ID lets a probe of its status pass the application's guards. */
export function probeCredentials(leaders: CredentialSources['leaders']): AuthLookup {
  return async ({ id }, { wasRejected }) => {
    const callId = leaders().find((each) => each.id === id)?.callId;
    return callId === undefined || wasRejected ? 'none' : signerOf(tokensOf('none', callId));
  };
}

/**
 * Decides what a call to a member carries in place of the secret, because any process may have taken over the member's
 * address. Only the logs and the options decide that. A rejection merely causes another read.
 */
export function memberCredentials({ config, callId, addresses, leaders }: CredentialSources): AuthLookup {
  const { auth, self, members } = config;
  const tokens = new Map<string, string>();
  const tokenOf = (id: string): string => tokens.getOrInsertComputed(id, () => tokensOf(auth, id)[0] ?? '');

  const isListed = ({ id, url }: Receiver): boolean => members.some((each) => each.id === id && each.url === url);

  const callIdsOf = (receiver: Receiver): readonly string[] => {
    const [last, ...earlier] = leaders().map((each) => (each.url === receiver.url ? each.callId : undefined));
    // Member lists may spell one member's URL differently.
    const recorded =
      addresses.callIdsBy('url', receiver) ?? (isListed(receiver) ? addresses.callIdsBy('id', receiver) : []);
    const all = new Set([last, ...(recorded ?? []), ...earlier]);
    return [...all].filter((id): id is string => id !== undefined && id !== callId).slice(0, callIdsMax);
  };

  const withoutCallId = (receiver: Receiver): CallAuthenticator | 'none' => {
    const { url } = receiver;
    const older = leaders().filter((each) => each.callId === undefined);
    if (older.some((each) => each.url === url) || (isListed(receiver) && url !== self.url)) return auth;
    // A script looks for its application below its own URL, which may be only a default.
    if (`${url}/`.startsWith(`${self.url}/`)) return older.length > 0 ? auth : 'none';
    throw new UnknownReceiverError(`no member has recorded the address ${url}`);
  };

  return async (receiver, { wasRejected }) => {
    const [last] = leaders();
    // After a rollback, the address log still lists the processes that the leader has replaced.
    if (last?.url === receiver.url && last.callId === undefined) return auth;
    if (callIdsOf(receiver).length === 0) await addresses.sync();
    // If the read fails, the caller receives the member's rejection.
    else if (wasRejected) await Promise.allSettled([addresses.sync()]);
    const callIds = callIdsOf(receiver);
    return callIds.length > 0 ? signerOf(callIds.map(tokenOf)) : withoutCallId(receiver);
  };
}
