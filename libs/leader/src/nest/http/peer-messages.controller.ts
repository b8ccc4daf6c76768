import { Controller, Post, Req, Res, UseGuards, VERSION_NEUTRAL } from '@nestjs/common';
import { HideFromOpenApi } from './hide-from-open-api.decorator.js';
import { LeaderCallGuard } from './leader-call.guard.js';
import type { MemberCall, MemberReply } from './member-call.js';
import { MemberRoutes } from './member-routes.js';

/** Receives Raft messages by POST from members that have no stream (upgraded HTTP connection) to this member. */
@Controller({ path: 'raft', version: VERSION_NEUTRAL })
@HideFromOpenApi()
@UseGuards(LeaderCallGuard)
export class PeerMessagesController {
  constructor(private readonly routes: MemberRoutes) {}

  @Post(':group/messages')
  message(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle(`POST /raft/${call.params?.group}/messages`, call, reply);
  }
}
