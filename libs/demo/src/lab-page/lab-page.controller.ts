import { Controller, Get, Header, Param, Req, Res } from '@nestjs/common';
import { ApiExcludeEndpoint, ApiOkResponse, ApiOperation, ApiParam, ApiResponse, ApiTags } from '@nestjs/swagger';
import { ClusterAnswer, ExplanationAnswer, problemTypes, problemTypeUri } from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { productKeyInPath } from '@toystore/domain/products';
import { FrontendObserver } from './frontend-observer.js';
import { fileRoutes, PageFiles, playerRoutes } from './page-files.js';

/** Serves the live cluster page and its data. All routes are read-only and expose no internal address. */
@ApiTags('lab')
@Controller('lab')
export class LabPageController {
  constructor(
    private readonly files: PageFiles,
    private readonly observer: FrontendObserver,
  ) {}

  @Get()
  @ApiExcludeEndpoint()
  async page(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    (await this.files.folder('files')).open(request, reply);
  }

  @Get(playerRoutes)
  @ApiExcludeEndpoint()
  async player(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    (await this.files.folder('player')).open(request, reply);
  }

  @Get(fileRoutes)
  @ApiExcludeEndpoint()
  file(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.files.send(request, reply);
  }

  @Get('cluster')
  @Header('cache-control', 'no-store')
  @ApiOperation({
    summary: 'The running store as this frontend sees it',
    description:
      'Returns the leader, the status that each member reports, and the contents of the cache. The frontend queries the members for their status.',
  })
  @ApiOkResponse({ type: ClusterAnswer })
  async cluster(): Promise<ClusterAnswer> {
    return { data: await this.observer.watch.view() };
  }

  @Get('explain/:name')
  @Header('cache-control', 'no-store')
  @ApiOperation({
    summary: 'Why a request for a toy would be a cache hit or a miss',
    description:
      "Describes the toy's current state in this frontend's cache and the outcomes of earlier requests. Changes nothing.",
  })
  @ApiParam({ name: 'name', type: String, example: 'tux' })
  @ApiOkResponse({ type: ExplanationAnswer })
  @ApiResponse({
    status: 404,
    description: `${problemTypes['unknown-product'].title} (\`${problemTypeUri('unknown-product')}\`)`,
    content: { 'application/problem+json': { schema: { $ref: '#/components/schemas/ProblemDetails' } } },
  })
  explain(@Param('name') rawName: string): ExplanationAnswer {
    const key = productKeyInPath(rawName);
    if (key === undefined) throw new ProblemError('unknown-product', 'This is not a valid product name.');
    return { data: this.observer.watch.explain(key) };
  }
}
