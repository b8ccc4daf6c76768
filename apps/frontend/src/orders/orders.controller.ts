import { Body, Controller, Get, Headers, HttpCode, Param, Post, Req, Res } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import {
  headerNames,
  type OrderAnswer,
  type OrderPlacedAnswer,
  placedView,
  PlaceOrderBody,
  publicOrderView,
  writePlacedHeaders,
} from '@toystore/contracts';
import { annotateRequest } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { OrderParams, parseOrGenerateKey, requireMaxCost } from './order-params.js';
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
    @Headers(headerNames.maxCost) maxCost: string | undefined,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OrderPlacedAnswer> {
    const key = parseOrGenerateKey(rawKey);
    const maxCostCents = requireMaxCost(maxCost);
    const placed = await this.orders.place({ key, maxCostCents, ...order }, (facts) => annotateRequest(request, facts));
    void reply.headers({ [headerNames.idempotencyKey]: key, ...writePlacedHeaders(placed) });
    return { data: placedView(placed) };
  }

  @Get(':number')
  @ApiFindOrder()
  async find(@Param() { number }: OrderParams, @Req() request: FastifyRequest): Promise<OrderAnswer> {
    const order = await this.orders.find(number, (facts) => annotateRequest(request, facts));
    return { data: publicOrderView(order) };
  }
}
