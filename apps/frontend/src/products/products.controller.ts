import { CacheKey } from '@nestjs/cache-manager';
import { Controller, Get, Param, Query, Req, Res, UseInterceptors } from '@nestjs/common';
import { ApiExcludeEndpoint, ApiTags } from '@nestjs/swagger';
import { Cached, CacheInterceptor } from '@quorumkit/cache';
import { headerNames, type ProductList, type ProductName } from '@toystore/contracts';
import { productKeyInPath } from '@toystore/domain/products';
import { matchesEtag } from '@toystore/service/pages';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { listHeaders } from './list-headers.js';
import { bodyOf } from './prepared-list.js';
import { ProductListQuery, productNamePipe } from './product-params.js';
import { ProductTagInterceptor } from './product-tag.interceptor.js';
import { ApiGetProduct, ApiListProducts } from './products.openapi.js';
import { type ProductResult, ProductsService } from './products.service.js';
import { unencodedSlash, unknownProduct } from './unknown-product.js';

/** Exempts a route from Nest's own `CacheInterceptor`, which would serve stale stock if it were bound globally. */
const SkipNestCache = (): MethodDecorator => CacheKey(() => undefined);

@ApiTags('products')
@Controller('products')
export class ProductsController {
  constructor(private readonly products: ProductsService) {}

  @Get()
  @SkipNestCache()
  @ApiListProducts()
  async list(
    @Query() { page }: ProductListQuery,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ProductList | undefined> {
    const list = await this.products.list(page);
    const headers = listHeaders(list, page, request.headers);
    void reply.headers(headers);
    if (matchesEtag(request.headers['if-none-match'], headers.etag)) {
      void reply.code(304);
      return undefined;
    }
    return bodyOf(list);
  }

  @Get(':name')
  @SkipNestCache()
  @UseInterceptors(ProductTagInterceptor, CacheInterceptor)
  @Cached({
    key: ({ name }) => productKeyInPath(name),
    notFound: ({ name }) => unknownProduct(name),
    // Every shopper receives the same response, so no request header belongs in the cache key.
    public: true,
    ignoreHeaders: ['*'],
    // The minimum version selects no product. As an argument, it would give each version its own entry.
    inputs: () => undefined,
  })
  @ApiGetProduct()
  product(
    @Param('name', productNamePipe) name: ProductName,
    @Req() { headers }: FastifyRequest,
  ): Promise<ProductResult> {
    return this.products.find(name, { hasMinimumVersion: headers[headerNames.minCatalogSeq] !== undefined });
  }

  @Get(':name/*')
  @ApiExcludeEndpoint()
  slashInName(@Req() { url }: FastifyRequest): never {
    throw unencodedSlash(url);
  }
}
