import { type INestApplication, Injectable } from '@nestjs/common';
import { DocumentBuilder, getSchemaPath, type OpenAPIObject, SwaggerModule } from '@nestjs/swagger';
import { OrderView, ProblemDetails } from '@toystore/contracts';
import { describeMessages } from '@toystore/contracts/openapi';
import { staticFile, type StaticFile } from '@toystore/service/pages';
import { describeHeaders } from './described-headers.js';
import { describeServiceRoutes } from './service-routes.js';
import { describeValidatedProperties } from './validated-properties.js';

/**
 * The OpenAPI document of the public API. It is generated from the application's routes on the first request for it.
 */
@Injectable()
export class ApiDocument {
  private application: INestApplication | undefined;
  private generated: StaticFile | undefined;

  /** Call this at startup. Swagger needs the application itself, which Nest cannot inject. */
  attach(application: INestApplication): void {
    this.application = application;
  }

  get file(): StaticFile | undefined {
    if (this.application === undefined) return undefined;
    this.generated ??= generateDocument(this.application);
    return this.generated;
  }
}

function generateDocument(application: INestApplication): StaticFile {
  describeMessages();
  const outline = new DocumentBuilder()
    .setTitle('Toy Store')
    .setDescription(
      'Query toys, place orders and look up orders. Prices and costs are in the currency of `GET /store`. Every error is a problem document (RFC 9457).',
    )
    .setVersion('1')
    // Swagger UI shows the declared tags first, in this order.
    .addTag('products', 'Toys, with their prices and stock')
    .addTag('orders', 'Place and look up orders')
    .addTag('store', 'The settings of the store')
    .build();
  const document = SwaggerModule.createDocument(application, outline, { extraModels: [ProblemDetails] });
  describeServiceRoutes(document);
  describeHeaders(document);
  describeOtherProblems(document);
  describeValidatedProperties(document, application);
  omitNoteOfLookup(document);
  return staticFile(Buffer.from(JSON.stringify(document)), 'application/json; charset=utf-8');
}

/**
 * Adds a default response to every operation. It covers the errors that can occur on any route before a handler runs,
 * such as a wrong method, oversized headers or a request timeout.
 */
function describeOtherProblems(document: OpenAPIObject): void {
  for (const { get, post, put, patch, delete: remove } of Object.values(document.paths)) {
    for (const operation of [get, post, put, patch, remove]) {
      if (operation === undefined) continue;
      operation.responses['default'] = {
        description: 'Any other error',
        content: { 'application/problem+json': { schema: { $ref: getSchemaPath(ProblemDetails) } } },
      };
    }
  }
}

/** The order replicas return an `OrderView` with its note, but the public lookup does not. */
function omitNoteOfLookup({ components }: OpenAPIObject): void {
  const view = components?.schemas?.[OrderView.name];
  if (view !== undefined && 'properties' in view) delete view.properties?.['note'];
}
