import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/leader/deploy.md#security';

/** Mutants of the code that authenticates and identifies peers. */
export const peers = mutantsIn('libs/leader/src', { source, breaks: 'Identity' }, [
  {
    name: 'unsigned-calls-taken',
    description: 'A member accepts unauthenticated calls.',
    rule: 'Calls that the authenticator rejects change nothing.',
    where: 'nest/leader.module.integration › reject calls that the authenticator',
    edits: [['nest/http/call-verification.ts', 'return rejection as HttpException;', "return 'verified';"]],
  },
  {
    name: 'calls-unsigned',
    description: 'Calls are sent without a signature.',
    rule: 'Every call to a peer is signed for its receiver.',
    where: 'wire/transport/http-peer-transport.integration',
    edits: [['wire/transport/http-peer-transport.ts', ', ...signatureOf(auth, call)', '']],
  },
  {
    name: 'message-for-another-member-accepted',
    description: 'A member accepts messages that are addressed to another member.',
    rule: 'A member rejects a message that is addressed to another member.',
    where: 'wire/transport/http-peer-transport.integration',
    edits: [['wire/transport/http-peer-transport.ts', 'if (to !== this.options.self)', 'if (false)']],
  },
  {
    name: 'call-from-own-id-accepted',
    description: 'A member responds to another process that uses its id.',
    rule: 'A member rejects a message that is sent with its own id.',
    where: 'wire/transport/http-peer-transport.integration',
    edits: [['wire/transport/http-peer-transport.ts', 'if (from === this.options.self)', 'if (false)']],
  },
  {
    name: 'response-from-wrong-member-accepted',
    description: 'Any response is attributed to the member that the request was sent to.',
    rule: 'A response counts only if it comes from the member that the request was sent to.',
    where: 'wire/transport/http-peer-transport.integration',
    edits: [
      ['wire/transport/http-peer-transport.ts', 'if (from !== peer.id || isRequest(message)', 'if (isRequest(message)'],
    ],
  },
  {
    name: 'answer-to-another-request',
    description: 'A response is matched with the wrong request.',
    rule: 'A response counts only for its own request.',
    where: 'wire/transport/http-peer-transport.integration',
    edits: [['wire/transport/http-peer-transport.ts', '|| message.requestId !== request.message.requestId', '']],
  },
  {
    name: 'unknown-senders-without-bound',
    description: 'A member remembers an unlimited number of unknown senders.',
    rule: 'The number of unknown senders that a member responds to is limited.',
    breaks: 'Bounds',
    where: 'wire/transport/http-peer-transport.integration',
    edits: [['wire/transport/http-peer-transport.ts', 'if (this.unknownPeers.size >= unknownPeersMax)', 'if (false)']],
  },
  {
    name: 'stuck-connection-kept',
    description: 'A dead connection is used forever.',
    rule: 'A connection that delivers no responses is closed.',
    breaks: 'Liveness',
    where: 'wire/transport/http-peer-transport.integration',
    edits: [
      [
        'wire/transport/peer-lane.ts',
        'this.options.now() - oldest < timeoutMs) return false;',
        'this.options.now() - oldest < Infinity) return false;',
      ],
    ],
  },
  {
    name: 'message-with-a-tail',
    description: 'Trailing bytes after a message are ignored.',
    rule: 'A message with trailing bytes is invalid.',
    where: 'wire/transport/message-codec',
    edits: [['wire/transport/message-codec.ts', '  frame.end();\n', '']],
  },
  {
    name: 'any-message-version-accepted',
    description: 'A message of any version is read.',
    rule: 'A message of an unknown version is rejected.',
    where: 'wire/transport/message-codec',
    edits: [['wire/transport/message-codec.ts', 'if (found !== version && found !== extendedVersion)', 'if (false)']],
  },
  {
    name: 'dropped-connection-treated-as-crash',
    description: 'A dropped connection is treated as a crash of the peer.',
    rule: 'One dropped connection does not prove that a process has exited.',
    breaks: 'One Leader',
    where: 'wire/transport/process-probe.integration',
    edits: [['wire/transport/process-probe.ts', 'attempt <= options.attemptsMax', 'attempt <= 1']],
  },
  {
    name: 'partition-treated-as-crash',
    description: 'A partitioned member is treated as crashed.',
    rule: 'An unreachable member is not assumed to have exited.',
    breaks: 'One Leader',
    where: 'wire/transport/process-probe.integration',
    edits: [
      [
        'wire/transport/process-probe.ts',
        "error.code === 'ECONNREFUSED' ? 'gone' :",
        "error.code !== 'ECONNRESET' && !connected ? 'gone' :",
      ],
    ],
  },
  {
    name: 'second-process-starts',
    description: 'A member starts twice.',
    rule: 'A member does not start if another process responds at its address.',
    where: 'nest/hosting/second-process.integration',
    edits: [['nest/hosting/member-queries.ts', 'if (boot !== undefined && boot !== bootId)', 'if (false)']],
  },
  {
    name: 'duplicate-process-not-detected',
    description: 'Two processes with the same member id are not detected.',
    rule: 'Two processes that alternately send messages as the same member are reported.',
    where: 'wire/transport/peer-processes',
    edits: [
      [
        'wire/transport/peer-processes.ts',
        'sender.turnsBack = isBack ? sender.turnsBack + 1 : 0;',
        'sender.turnsBack = 0 * Number(isBack);',
      ],
    ],
  },
  {
    name: 'restart-called-second-process',
    description: 'A restart raises a false alarm.',
    rule: 'A restart is not reported as a second process.',
    where: 'wire/transport/peer-processes',
    edits: [
      [
        'wire/transport/peer-processes.ts',
        'sender.turnsBack = isBack ? sender.turnsBack + 1 : 0;',
        'sender.turnsBack = sender.turnsBack + 1 + 0 * Number(isBack);',
      ],
    ],
  },
  {
    name: 'unknown-group-answered',
    description: 'A process responds for any group.',
    rule: 'A process does not respond for a group that it does not host.',
    where: 'nest/leader.module.integration › for unknown groups',
    edits: [
      [
        'nest/hosting/leader-groups.ts',
        'return name === undefined ? this.all[0] : this.groups.get(name);',
        'return name === undefined ? this.all[0] : (this.groups.get(name) ?? this.all[0]);',
      ],
    ],
  },
  {
    name: 'status-of-another-believed',
    description: 'One member’s status is attributed to another member.',
    rule: 'A status from the wrong member is treated as no response.',
    where: 'directory/decide-leader, wire/calls/member-calls.integration',
    edits: [['wire/calls/member-status.ts', "(id !== anyMember && rest['id'] !== id) ||", '']],
  },
  {
    name: 'call-from-another-group-accepted',
    description: 'Calls from another group are accepted.',
    rule: 'Calls from another group are rejected, regardless of the sender that they name.',
    where: 'wire/group-id/peer-identities',
    edits: [['wire/group-id/peer-identities.ts', 'if (theirs.isSettled || isElsewhere)', 'if (false && isElsewhere)']],
  },
  {
    name: 'other-group-answers',
    description: 'Responses from another group are counted.',
    rule: 'Responses from another group are ignored.',
    where: 'wire/group-id/peer-identities, wire/transport/http-peer-transport.integration',
    edits: [['wire/group-id/peer-identities.ts', '(own.isSettled || isRejection)', 'isRejection']],
  },
  {
    name: 'group-id-generated-too-early',
    description: 'A group gets a new id although a member that is down may know its old one.',
    rule: 'A group gets its id only when the leader has heard from every member.',
    where: 'group/identity/founding',
    edits: [['group/identity/founding.ts', '!this.hasHeardFromAll(status)', 'false']],
  },
  {
    name: 'other-import-accepted',
    description: 'Members that imported different files form one group.',
    rule: 'Members with different origins reject each other.',
    where: 'group/identity/imported-groups',
    edits: [['wire/group-id/peer-identities.ts', 'if (originIn(groupId) !== originIn(own.id)) return true;', '']],
  },
  {
    name: 'earlier-import-accepted',
    description: 'A member of an earlier import of the same file overwrites the restored group.',
    rule: 'An imported member accepts a group id that is not in its log only from a majority.',
    where: 'group/identity/imported-groups',
    edits: [['wire/group-id/peer-identities.ts', '<= this.memberCount / 2', '< 1']],
  },
  {
    name: 'import-waits-for-all',
    description: 'An imported group gets no id while a member is missing.',
    rule: 'A majority of an imported group commits its id.',
    where: 'group/identity/imported-groups',
    edits: [['group/identity/founding.ts', 'own.origin === undefined && !this', '!this']],
  },
  {
    name: 'copied-folder-opened',
    description: 'Two members run on copies of one folder.',
    rule: 'A folder that was copied from another member is rejected.',
    where: 'group/identity/identity-file',
    edits: [['group/identity/identity-file.ts', 'found.member !== member', 'false']],
  },
]);
