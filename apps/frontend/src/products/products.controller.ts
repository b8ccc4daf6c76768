import { Controller, Get, Param, Query, Req, Res, UseInterceptors } from '@nestjs/common';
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
import { absent, Cached, CacheInterceptor, type CachedResult, versioned } from '@quorumkit/cache';
import {
  parsePage,
  parseProductName,
  ProductAnswer,
  ProductList,
  productsPagePath,
  productsPerPage,
  type Unavailable,
  unreachable,
} from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { holds } from '@toystore/service/pages';
import { entityTag } from '../conditional-requests/entity-tag.js';
import { ApiProblems } from '../docs/api-problems.decorator.js';
import { CatalogReader, pagesMax } from './catalog-reader.js';
import { compressedBytesMin } from './compressed-lists.js';
import { productKeyInPath } from '@toystore/domain/products';
import { productView } from './product-mapping.js';
import { unknownProduct } from './unknown-product.js';

@ApiTags('products')
@Controller('products')
export class ProductsController {
  constructor(private readonly catalog: CatalogReader) {}

  @Get()
  @ApiOperation({
    summary: 'All toys, in catalog order',
    description: `Read from the catalog every time. \`ETag\` and \`If-None-Match\` make polling cheap. With \`page\`, ${productsPerPage} toys at most; the \`Link\` header names the next page, if there is one.`,
  })
  @ApiQuery({ name: 'page', required: false, schema: { type: 'integer', minimum: 1, maximum: pagesMax } })
  @ApiOkResponse({ type: ProductList })
  @ApiNotModifiedResponse({ description: 'Nothing has changed since the given `ETag`' })
  @ApiProblems('bad-request', 'bad-gateway', 'unavailable')
  async list(
    @Query('page') rawPage: unknown,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ProductList | undefined> {
    const page = parsePage(rawPage);
    if (rawPage !== undefined && (page === undefined || page > pagesMax))
      throw new ProblemError('bad-request', `The page must be a whole number from 1 to ${pagesMax}.`);
    const answer = await this.catalog.list(page);
    if (answer.kind === 'unavailable') throw unavailable(answer);
    const { list } = answer;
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
  @UseInterceptors(CacheInterceptor)
  @Cached({
    key: ({ name }) => productKeyInPath(name),
    notFound: ({ name }) => unknownProduct(name),
    public: true,
    // No hook in Fastify: `createHitPath` has answered the hits in front of it.
    fastPath: false,
  })
  @ApiOperation({
    summary: 'One toy',
    description: 'From the coherent cache. Never older than an order that was acknowledged before the request.',
  })
  @ApiParam({ name: 'name', example: 'tux' })
  @ApiHeader({
    name: 'Min-Catalog-Seq',
    required: false,
    description: 'As the answer to an order said: the toy is shown as it is after that order',
  })
  @ApiOkResponse({ type: ProductAnswer })
  @ApiNotModifiedResponse({ description: 'The toy has not changed since the given `ETag`' })
  @ApiProblems('unknown-product', 'bad-gateway', 'unavailable')
  async product(@Param('name') rawName: string): Promise<CachedResult<ProductAnswer>> {
    const name = parseProductName(rawName);
    if (name === undefined) throw unknownProduct(rawName);
    const answer = await this.catalog.product(name);
    switch (answer.kind) {
      case 'stock':
        return versioned({ data: productView(answer.stock) }, answer.stock);
      case 'absent':
        // Not cached: the absence has a name, and what it is similar to is the catalog's knowledge of this moment.
        if (answer.similar !== undefined) throw unknownProduct(name, answer.similar);
        return absent(answer);
      case 'unavailable':
        throw unavailable(answer);
      default:
        return unreachable(answer);
    }
  }

  @Get(':name/*')
  @ApiExcludeEndpoint()
  slashInName(@Req() { url }: FastifyRequest): never {
    const name = url.replace(/^\/products\//, '').replace(/\?.*$/, '');
    throw new ProblemError(
      'not-found',
      `There is nothing at this address. A slash in the name of a toy is written %2F: /products/${name.replaceAll('/', '%2F')}. If you did write it so, a proxy has decoded it: with nginx, leave out the path at the end of proxy_pass (http://host:8080, without a slash).`,
    );
  }
}

const prefix = /^(?:\/[\w.~-]+)+$/;

/** The path under which a proxy serves the shop, where it says so. */
function forwardedPrefix({ headers }: FastifyRequest): string {
  const given = headers['x-forwarded-prefix'];
  return typeof given === 'string' && prefix.test(given) ? given : '';
}

function unavailable({ detail, retryAfterMs }: Unavailable): ProblemError {
  return new ProblemError('unavailable', detail, { retryAfterMs: retryAfterMs ?? 1000 });
}
