import { Controller, Get, Header, Inject, Param, Req, Res } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Page } from '@toystore/service/pages';
import { StoreTag } from './store-tag.js';

export const STOREFRONT = Symbol.for('@toystore/frontend:storefront');

@ApiExcludeController()
@Controller()
export class StorefrontController {
  constructor(
    @Inject(STOREFRONT) private readonly storefront: Page,
    private readonly storeTag: StoreTag,
  ) {}

  @Get()
  page(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.storefront.open(request, reply);
  }

  @Get('storefront/tag')
  @Header('cache-control', 'no-store')
  tag(): { readonly tag: string } {
    return { tag: this.storeTag.value };
  }

  @Get('storefront/:file')
  file(@Param('file') name: string, @Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.storefront.sendFile(name, request, reply);
  }
}
