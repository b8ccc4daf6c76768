import { Controller, Get, Param, Req, Res } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { ProblemError } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { redirectFromTrailingSlash, sendStaticFile } from '@toystore/service/pages';
import { ApiDocument } from './api-document.js';
import { DocsFiles } from './docs-files.js';

/**
 * Swagger UI needs inline styles, and `data:` URLs for the images in its style sheet. Everything else must come from
 * the same origin.
 */
const contentSecurityPolicy =
  "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** Serves the API documentation, as a web page and as OpenAPI JSON. */
@ApiExcludeController()
@Controller('docs')
export class DocsController {
  constructor(
    private readonly files: DocsFiles,
    private readonly document: ApiDocument,
  ) {}

  @Get()
  async page(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    if (!redirectFromTrailingSlash(request, reply)) await this.send('index.html', request, reply);
  }

  @Get(':file')
  async file(@Param('file') name: string, @Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    await this.send(name, request, reply);
  }

  private async send(name: string, request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const file = name === 'openapi.json' ? this.document.file : await this.files.find(name);
    if (!file) throw new ProblemError('not-found', 'The API page has no such file.');
    void reply.header('content-security-policy', contentSecurityPolicy);
    sendStaticFile(file, request, reply);
  }
}
