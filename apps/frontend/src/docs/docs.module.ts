import { Module } from '@nestjs/common';
import { ApiDocument } from './api-document.js';
import { DocsController } from './docs.controller.js';
import { DocsFiles } from './docs-files.js';

/** Serves the API documentation. Pass the application to `ApiDocument.attach` before it starts listening. */
@Module({ controllers: [DocsController], providers: [ApiDocument, DocsFiles], exports: [ApiDocument] })
export class DocsModule {}
