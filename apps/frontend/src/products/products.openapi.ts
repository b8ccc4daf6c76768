import { applyDecorators } from '@nestjs/common';
import { ApiHeader, ApiNotModifiedResponse, ApiOkResponse, ApiOperation, ApiParam, ApiQuery } from '@nestjs/swagger';
import { ProductAnswer, ProductList, productsPerPage } from '@toystore/contracts';
import { pagesMax } from '../catalog/catalog-reader.js';
import { ApiProblems } from '../docs/api-problems.decorator.js';

export function ApiListProducts(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'List the toys in catalog order',
      description: `Every request reads from the catalog. \`ETag\` and \`If-None-Match\` make polling cheap. With \`page\`, the response has at most ${productsPerPage} toys, and the \`Link\` header names the next page, if there is one.`,
    }),
    ApiQuery({ name: 'page', required: false, schema: { type: 'integer', minimum: 1, maximum: pagesMax } }),
    ApiOkResponse({ type: ProductList }),
    ApiNotModifiedResponse({ description: 'Nothing has changed since the given `ETag`' }),
    ApiProblems('bad-request', 'bad-gateway', 'unavailable'),
  );
}

export function ApiGetProduct(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Get a toy',
      description:
        'Served from the coherent cache. The response reflects every order that was acknowledged before the request.',
    }),
    ApiHeader({
      name: 'Min-Catalog-Seq',
      required: false,
      description: 'The value of this header in the response to an order. The returned stock then reflects that order.',
    }),
    ApiParam({ name: 'name', type: String, example: 'tux' }),
    ApiOkResponse({ type: ProductAnswer }),
    ApiNotModifiedResponse({ description: 'The toy has not changed since the given `ETag`' }),
    ApiProblems('unknown-product', 'bad-gateway', 'unavailable'),
  );
}
