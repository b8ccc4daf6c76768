import { CacheKey } from '@nestjs/cache-manager';
import { Controller, Get, Headers, Param, Query, Req, Res, UseInterceptors } from '@nestjs/common';
import {
  ApiExcludeEndpoint,
  ApiHeader,
  ApiNotModifiedResponse,
  ApiOkResponse,
  ApiOperation,
  ApiParam,
  ApiQuery,
  ApiTags,
} from '@nestjs/swagger';
import { Cached, CacheInterceptor } from '@quorumkit/cache';
import { headerNames, ProductAnswer, ProductList, productsPagePath, productsPerPage } from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { holds } from '@toystore/service/pages';
import { entityTag } from '../conditional-requests/entity-tag.js';
import { ApiProblems } from '../docs/api-problems.decorator.js';
import { pagesMax } from '../catalog/catalog-reader.js';
import { compressedBytesMin } from './compressed-lists.js';
import { productKeyInPath } from '@toystore/domain/products';
import { productView } from './product-mapping.js';
import { ProductListQuery, ProductParams } from './product-params.js';
import { type ProductResult, ProductsService } from './products.service.js';
import { unknownProduct } from './unknown-product.js';

/** Exempts a route from Nest's own `CacheInterceptor`, which would serve stale stock if it were bound globally. */
const SkipNestCache = (): MethodDecorator => CacheKey(() => undefined);

@ApiTags('products')
@Controller('products')
export class ProductsController {
  constructor(private readonly products: ProductsService) {}

  @Get()
  @SkipNestCache()
  @ApiOperation({
    summary: 'List the toys in catalog order',
    description: `Every request reads from the catalog. \`ETag\` and \`If-None-Match\` make polling cheap. With \`page\`, the response has at most ${productsPerPage} toys, and the \`Link\` header names the next page, if there is one.`,
  })
  @ApiQuery({ name: 'page', required: false, schema: { type: 'integer', minimum: 1, maximum: pagesMax } })
  @ApiOkResponse({ type: ProductList })
  @ApiNotModifiedResponse({ description: 'Nothing has changed since the given `ETag`' })
  @ApiProblems('bad-request', 'bad-gateway', 'unavailable')
  async list(
    @Query() { page }: ProductListQuery,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ProductList | undefined> {
    const list = await this.products.list(page);
    const contents = { data: list.products.map(productView) };
    const text = JSON.stringify(contents);
    const etag = entityTag(list, text);
    void reply.header('etag', etag).header('cache-control', 'no-cache');
    if (text.length >= compressedBytesMin) void reply.header('vary', 'accept-encoding');
    if (page !== undefined && (list.total ?? 0) > page * productsPerPage)
      void reply.header('link', `<${forwardedPrefix(request)}${productsPagePath(page + 1)}>; rel="next"`);
    if (holds(request.headers['if-none-match'], etag)) {
      void reply.code(304);
      return undefined;
    }
    return contents;
  }

  @Get(':name')
  @SkipNestCache()
  @UseInterceptors(CacheInterceptor)
  @Cached({
    key: ({ name }) => productKeyInPath(name),
    notFound: ({ name }) => unknownProduct(name),
    public: true,
    ignoreHeaders: ['*'],
  })
  @ApiOperation({
    summary: 'Get a toy',
    description:
      'Served from the coherent cache. The response reflects every order that was acknowledged before the request.',
  })
  @ApiParam({ name: 'name', type: String, example: 'tux' })
  @ApiHeader({
    name: 'Min-Catalog-Seq',
    required: false,
    description: 'The value of this header in the response to an order. The returned stock then reflects that order.',
  })
  @ApiOkResponse({ type: ProductAnswer })
  @ApiNotModifiedResponse({ description: 'The toy has not changed since the given `ETag`' })
  @ApiProblems('unknown-product', 'bad-gateway', 'unavailable')
  product(
    @Param() { name }: ProductParams,
    @Headers(headerNames.minCatalogSeq) minimumVersion: string | undefined,
  ): Promise<ProductResult> {
    return this.products.find(name, { hasMinimumVersion: minimumVersion !== undefined });
  }

  @Get(':name/*')
  @ApiExcludeEndpoint()
  slashInName(@Req() { url }: FastifyRequest): never {
    const name = url.replace(/^\/products\//, '').replace(/\?.*$/, '');
    throw new ProblemError(
      'not-found',
      `There is nothing at this address. Encode a slash in the name of a toy as %2F: /products/${name.replaceAll('/', '%2F')}. If you did encode it, a proxy has decoded it. With nginx, omit the path at the end of proxy_pass (http://host:8080, without a slash).`,
    );
  }
}

const prefix = /^(?:\/[\w.~-]+)+$/;

/**
 * Returns the path prefix under which a proxy serves the shop, or an empty string without a valid `X-Forwarded-Prefix`.
 */
function forwardedPrefix({ headers }: FastifyRequest): string {
  const given = headers['x-forwarded-prefix'];
  return typeof given === 'string' && prefix.test(given) ? given : '';
}
