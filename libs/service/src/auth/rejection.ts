export type RefusalReason = 'unsigned' | 'malformed' | 'wrong_receiver' | 'unchallenged' | 'bad_signature' | 'replayed';

export interface RejectedCall {
  readonly sender: string;
  /** The process to which the call was addressed. */
  readonly receiver: string;
  /** The process that actually received the call. */
  readonly reached: string;
}

const brief: Readonly<Record<RefusalReason, string>> = {
  unsigned: 'it carries no signature',
  malformed: 'its signature has an unknown form',
  wrong_receiver: 'it was signed for another receiver',
  unchallenged: 'it was not signed for the current challenge',
  bad_signature: 'its signature does not match',
  replayed: 'it was received before',
};

export const isRejectionReason = (text: string): text is RefusalReason => Object.hasOwn(brief, text);

/** Returns a message that explains a rejection and, where possible, how the operator can fix it. */
export function explainRejection(reason: RefusalReason, call?: RejectedCall): string {
  if (call !== undefined && reason === 'bad_signature')
    return `${call.reached} does not accept the signature of ${call.sender}: they have different secrets. Start both with the same CLUSTER_SECRET, or with the same CLUSTER_SECRET_FILE.`;
  if (call !== undefined && reason === 'wrong_receiver')
    return `A call of ${call.sender} for ${call.receiver} reached ${call.reached}: the address that ${call.sender} has for ${call.receiver} is wrong, or ${call.receiver} was started with another NODE_ID.`;
  if (reason === 'unsigned')
    return 'The call was rejected: it carries no signature. This port is for the processes of the store, which sign with its secret.';
  return `The call was rejected: ${brief[reason]}.`;
}
