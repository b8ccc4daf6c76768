import { Body, Controller, Get, Headers, HttpCode, Param, Post, Query, Req, Res } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import {
  headerNames,
  IncludeQuery,
  type OrderAnswer,
  type OrderPlacedAnswer,
  PlaceOrderBody,
  publicOrderView,
  publicPlacedView,
  writePlacedHeaders,
} from '@toystore/contracts';
import { annotateRequest } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { OrderParams, parseOrGenerateKey } from './order-params.js';
import { ApiFindOrder, ApiPlaceOrder } from './orders.openapi.js';
import { OrdersService } from './orders.service.js';

@ApiTags('orders')
@Controller('orders')
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  @Post()
  @HttpCode(200)
  @ApiPlaceOrder()
  async place(
    @Body() order: PlaceOrderBody,
    @Headers(headerNames.idempotencyKey) rawKey: string | undefined,
    @Query() query: IncludeQuery,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OrderPlacedAnswer> {
    const key = parseOrGenerateKey(rawKey);
    const placed = await this.orders.place({ key, ...order }, (facts) => annotateRequest(request, facts));
    void reply.headers({ [headerNames.idempotencyKey]: key, ...writePlacedHeaders(placed) });
    return { data: publicPlacedView(placed, query) };
  }

  @Get(':number')
  @ApiFindOrder()
  async find(
    @Param() { number }: OrderParams,
    @Query() query: IncludeQuery,
    @Req() request: FastifyRequest,
  ): Promise<OrderAnswer> {
    const order = await this.orders.find(number, (facts) => annotateRequest(request, facts));
    return { data: publicOrderView(order, query) };
  }
}
