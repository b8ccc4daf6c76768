import { Body, Controller, Get, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { ApiOkResponse, DocumentBuilder, type OpenAPIObject, SwaggerModule } from '@nestjs/swagger';
import { beforeAll, describe, expect, it } from '@jest/globals';

import { OrderAudit } from '../audit/order-audit.js';
import { ClusterView } from '../cluster/cluster-view.js';
import { OrderPlacedAnswer } from '../orders/place-order.js';
import { ProblemDetails } from '../problem/problem-details.js';
import { ProductList } from '../products/product-view.js';
import { FreeTextProperty, IntegerProperty, ProductNameProperty } from '../validation/property.js';

import { describeMessages } from './describe-messages.js';

class Wrapping {
  @FreeTextProperty({ lengthMax: 200, optional: true })
  note?: string;
}

class Wish extends Wrapping {
  @ProductNameProperty()
  name!: string;

  @IntegerProperty({ min: 1, max: 100_000, description: 'number of items to order', example: 3 })
  quantity!: number;
}

@Controller()
class StoreController {
  @Get('products')
  @ApiOkResponse({ type: ProductList })
  products(): object {
    return {};
  }

  @Get('audit')
  @ApiOkResponse({ type: OrderAudit })
  audit(): object {
    return {};
  }

  @Post('orders')
  @ApiOkResponse({ type: OrderPlacedAnswer })
  order(@Body() body: Wish): object {
    return body;
  }
}

@Module({ controllers: [StoreController] })
class StoreModule {}

describe('describeMessages (generates OpenAPI schemas from DTO classes)', () => {
  let schemas: NonNullable<NonNullable<OpenAPIObject['components']>['schemas']>;

  beforeAll(async () => {
    describeMessages();
    const app = await NestFactory.create(StoreModule, new FastifyAdapter(), { logger: false });
    const document = SwaggerModule.createDocument(app, new DocumentBuilder().build(), {
      extraModels: [ProblemDetails, ClusterView],
    });
    schemas = document.components?.schemas ?? {};
    await app.close();
  });

  it('describes a body with its validation rules', () => {
    expect(schemas['Wish']).toEqual({
      type: 'object',
      required: ['name', 'quantity'],
      properties: {
        name: {
          type: 'string',
          minLength: 1,
          maxLength: 64,
          pattern: expect.any(String),
          description:
            '1 to 64 characters, without line breaks, control or invisible characters, and without leading or trailing spaces; case-sensitive, compared after NFC',
          example: 'tux',
        },
        note: expect.objectContaining({ type: 'string', maxLength: 200 }),
        quantity: {
          type: 'integer',
          minimum: 1,
          maximum: 100_000,
          description: 'number of items to order',
          example: 3,
        },
      },
    });
  });

  it('describes arrays and nested DTOs', () => {
    expect(schemas['ProductList']).toMatchObject({
      properties: { data: { type: 'array', items: { $ref: '#/components/schemas/ProductView' } } },
    });
    expect(schemas['OrderPlacedAnswer']).toMatchObject({
      properties: { data: { $ref: '#/components/schemas/OrderPlacedView' } },
    });
    expect(schemas).toHaveProperty('ProductView');
  });

  it('describes nullable and optional properties', () => {
    expect(schemas['OrderAudit']).toMatchObject({ properties: { leader: { nullable: true } } });
    expect(schemas['ClusterView']).toMatchObject({
      properties: {
        leader: { oneOf: [{ $ref: '#/components/schemas/LeaderView' }, { nullable: true, enum: [null] }] },
      },
    });
    expect(schemas).toHaveProperty('LeaderView');
    expect(schemas['ProblemDetails']).toMatchObject({ required: ['type', 'title', 'status', 'detail', 'error'] });
  });
});
