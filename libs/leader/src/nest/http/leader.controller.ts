import { Controller, Get, Post, Req, Res, UseGuards, VERSION_NEUTRAL } from '@nestjs/common';
import { HideFromOpenApi } from './hide-from-open-api.decorator.js';
import { LeaderCallGuard } from './leader-call.guard.js';
import type { MemberCall, MemberReply } from './member-call.js';
import { MemberRoutes } from './member-routes.js';

/**
 * The routes for external directories, operators and other members. `MemberRoutes` writes each response directly, so an
 * interceptor of the application can reject a call but cannot change its response.
 */
@Controller({ path: 'leader', version: VERSION_NEUTRAL })
@HideFromOpenApi()
@UseGuards(LeaderCallGuard)
export class LeaderController {
  constructor(private readonly routes: MemberRoutes) {}

  @Get('status')
  status(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('GET /leader/status', call, reply);
  }

  @Get('fitness')
  fitness(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('GET /leader/fitness', call, reply);
  }

  @Get('snapshot-part')
  snapshotPart(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('GET /leader/snapshot-part', call, reply);
  }

  @Post('nominations')
  nominate(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/nominations', call, reply);
  }

  @Post('hints')
  hint(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/hints', call, reply);
  }

  @Post('measurements')
  measurements(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/measurements', call, reply);
  }

  @Post('transfers')
  transfer(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/transfers', call, reply);
  }

  @Get('members')
  members(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('GET /leader/members', call, reply);
  }

  @Post('members')
  changeMembers(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/members', call, reply);
  }

  @Get('log')
  log(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('GET /leader/log', call, reply);
  }

  @Post('read-index')
  readIndex(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/read-index', call, reply);
  }

  @Post('job-requests')
  requestJob(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/job-requests', call, reply);
  }

  @Post('reports')
  report(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/reports', call, reply);
  }

  @Post('service-calls')
  callService(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/service-calls', call, reply);
  }

  @Post('proposals')
  propose(@Req() call: MemberCall, @Res() reply: MemberReply): Promise<void> {
    return this.routes.handle('POST /leader/proposals', call, reply);
  }
}
