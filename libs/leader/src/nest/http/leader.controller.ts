import { Controller, Get, Post, Req, Res, UseGuards, VERSION_NEUTRAL } from '@nestjs/common';
import { HideFromOpenApi } from './hide-from-open-api.decorator.js';
import { LeaderCallGuard } from './leader-call.guard.js';
import type { MemberCall, MemberReply } from './member-call.js';
import { MemberRoutes, routeHandlers } from './member-routes.js';

/**
 * The routes for external directories, operators and other members. `MemberRoutes` writes each response directly, so an
 * interceptor of the application can reject a call but cannot change its response.
 */
@Controller({ path: 'leader', version: VERSION_NEUTRAL })
@HideFromOpenApi()
@UseGuards(LeaderCallGuard)
export class LeaderController {
  constructor(private readonly routes: MemberRoutes) {}

  static {
    // Each route has a method of its own, because rate limits and traces tell routes apart by the handler's name.
    for (const route of Object.keys(routeHandlers)) {
      const [method, path] = route.split(' /leader/');
      const value = function (this: LeaderController, call: MemberCall, reply: MemberReply): Promise<void> {
        return this.routes.handle(route, call, reply);
      };
      Object.defineProperty(value, 'name', { value: route });
      Object.assign(this.prototype, { [route]: value });
      Req()(this.prototype, route, 0);
      Res()(this.prototype, route, 1);
      (method === 'GET' ? Get : Post)(path)(this.prototype, route, { value });
    }
  }
}
