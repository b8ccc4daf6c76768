import type { HostedGroup } from '../hosting/hosted-group.js';
import type { LeaderGroups } from '../hosting/leader-groups.js';
import { readBody } from '../hosting/raw-body.js';
import { groupHeader } from '../../wire/group-id/introduction.js';
import { MalformedMessageError } from '../../wire/transport/byte-frame.js';
import { WrongPeerError } from '../../wire/transport/http-peer-transport.js';
import { bootHeader } from '../../wire/transport/peer-processes.js';
import type { MemberCall, MemberReply } from './member-call.js';
import { problemDetails } from './problem-details.js';

/** Passes HTTP messages from other members to `HttpPeerTransport`, without a body parser or validation library. */
export async function receivePeerMessage(
  groups: LeaderGroups,
  name: string,
  request: MemberCall,
  reply: MemberReply,
): Promise<void> {
  const group = groups.find(name);
  const http = group?.http;
  if (group === undefined || http === undefined) return reject(reply, 404, 'This process has no such group.');
  if (group.config.isClosed)
    return reject(
      reply,
      403,
      `Group ${name} has no secret, so it accepts no messages. Set LEADER_SECRET on all members.`,
    );
  const body = await readBody(request);
  if (body === undefined || body.length === 0)
    return reject(reply, 400, 'The body must have the type application/octet-stream.');
  try {
    const { [bootHeader]: boot, [groupHeader]: sender } = request.headers;
    const response = await http.receive(body, request.raw?.socket ?? request.socket, boot, sender);
    introduce(reply, group);
    if (response === undefined) reply.status(204).send();
    else {
      reply.header('content-type', 'application/octet-stream');
      reply.status(200).send(response);
    }
  } catch (error) {
    introduce(reply, group);
    if (error instanceof MalformedMessageError) reject(reply, 400, error.message);
    else if (error instanceof WrongPeerError) reject(reply, 403, error.message);
    else throw error;
  }
}

function introduce(reply: MemberReply, group: HostedGroup): void {
  reply.header(bootHeader, group.bootId);
  if (group.peerIdentities !== undefined) reply.header(groupHeader, group.peerIdentities.header);
}

function reject(reply: MemberReply, status: number, detail: string): void {
  reply.header('content-type', 'application/problem+json');
  reply.status(status).send(JSON.stringify(problemDetails(status, detail, { title: 'Peer message refused' })));
}
