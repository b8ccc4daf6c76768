import type { OpenAPIObject } from '@nestjs/swagger';
import AjvDraft04 from 'ajv-draft-04';

type Schema = Readonly<Record<string, unknown>>;
type Contents = Readonly<Record<string, { readonly schema?: Schema }>>;
type Operation = NonNullable<OpenAPIObject['paths'][string]['get']>;
type Parameter = { readonly in: string; readonly name: string; readonly schema: Schema };

// The package's types declare a default export, but it is a CommonJS module whose `module.exports` is the class.
const Ajv = AjvDraft04 as unknown as typeof AjvDraft04.default;

interface Described {
  readonly content?: Contents;
  readonly headers?: object;
}

interface ApiResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

interface Request {
  readonly body?: unknown;
  readonly path?: Readonly<Record<string, unknown>>;
  readonly header?: Readonly<Record<string, unknown>>;
}

/** Standard HTTP and caching headers, which the document does not have to describe. */
const usualHeaders = ['connection', 'keep-alive', 'date', 'content-length', 'content-type', 'cache-control', 'vary'];

const jsonTypes = ['application/json', 'application/problem+json'];
const methods = ['get', 'post'] as const;

/** Checks requests and responses against an OpenAPI document, and lists what clients may rely on. */
export class DescribedApi {
  private readonly validator = new Ajv({ allErrors: true, strict: true, validateFormats: false });

  constructor(private readonly document: OpenAPIObject) {
    this.validator.addVocabulary(['example', 'components']);
  }

  /** Lists every explicitly documented response, in the form `GET /products/{name} 404`. */
  responses(): string[] {
    return this.operations().flatMap(({ name, operation }) =>
      Object.keys(operation.responses)
        .filter((status) => status !== 'default')
        .map((status) => `${name} ${status}`),
    );
  }

  /** Lists the ways in which a response deviates from the document, including undocumented headers and properties. */
  problemsOf(name: string, { status, headers, body }: ApiResponse): string[] {
    const responses = this.operation(name).responses;
    const described = (responses[status] ?? responses['default']) as Described;
    const documented = Object.keys(described.headers ?? {}).map((header) => header.toLowerCase());
    const undocumented = Object.keys(headers).filter((header) => ![...usualHeaders, ...documented].includes(header));
    const contents = described.content ?? {};
    const type = String(headers['content-type'] ?? '').split(';', 1)[0] ?? '';
    const isExpected = type === '' ? body === '' && Object.keys(contents).length === 0 : type in contents;
    return [
      ...undocumented.map((header) => `the header ${header} is not described`),
      ...(isExpected ? [] : [`${status} is not described as '${type}'`]),
      ...(isExpected && jsonTypes.includes(type)
        ? this.violations(
            forbidAdditionalProperties({ schema: contents[type]?.schema, ...this.components }),
            JSON.parse(body),
          )
        : []),
    ];
  }

  /** Lists the ways in which a request violates the document. An empty list means that the store should accept it. */
  violationsIn(name: string, { body, ...parameters }: Request): string[] {
    const { requestBody, parameters: described = [] } = this.operation(name);
    const schema = ((requestBody ?? {}) as Described).content?.['application/json']?.schema;
    return [
      ...(body === undefined ? [] : this.violations({ schema, ...this.components }, body)),
      ...Object.entries(parameters).flatMap(([place, values]) =>
        Object.entries(values).flatMap(([parameter, value]) => {
          const known = (described as Parameter[]).find((each) => each.in === place && each.name === parameter);
          return this.violations({ schema: known?.schema ?? { not: {} } }, value);
        }),
      ),
    ];
  }

  /** Lists what a client may depend on, one fact per line: routes, parameters, names, fields and their types. */
  facts(): string[] {
    const ofOperations = this.operations().flatMap(({ name, operation }) => [
      `${name} is ${operation.operationId}`,
      ...(operation.parameters ?? []).map((each) => {
        const { in: place, name: parameter, required } = each as { in: string; name: string; required?: boolean };
        return `${name} ${required === true ? 'needs' : 'takes'} ${place} ${parameter}`;
      }),
      ...messageFacts(operation.requestBody).map((fact) => `${name} takes ${fact}`),
      ...Object.entries(operation.responses).flatMap(([status, response]) => [
        `${name} answers ${status}`,
        ...messageFacts(response).map((fact) => `${name} answers ${status} ${fact}`),
      ]),
    ]);
    const ofSchemas = Object.entries(this.document.components?.schemas ?? {}).flatMap(([name, schema]) =>
      fieldFacts(schema as Schema, name),
    );
    return [...ofOperations, ...ofSchemas];
  }

  private get components(): Schema {
    return { components: this.document.components };
  }

  private violations({ schema, ...rest }: Schema, value: unknown): string[] {
    const validate = this.validator.compile({ allOf: [schema ?? {}], ...rest });
    return validate(value) ? [] : (validate.errors ?? []).map((error) => JSON.stringify(error));
  }

  private operation(name: string): Operation {
    const found = this.operations().find((each) => each.name === name);
    if (found === undefined) throw new RangeError(`${name} is not described`);
    return found.operation;
  }

  private operations(): { name: string; operation: Operation }[] {
    return Object.entries(this.document.paths).flatMap(([path, item]) =>
      methods.flatMap((method) => {
        const operation = item[method];
        return operation === undefined ? [] : [{ name: `${method.toUpperCase()} ${path}`, operation }];
      }),
    );
  }
}

function forbidAdditionalProperties<T>(schemas: T): T {
  if (Array.isArray(schemas)) return schemas.map(forbidAdditionalProperties) as T;
  if (typeof schemas !== 'object' || schemas === null) return schemas;
  const inner = Object.fromEntries(
    Object.entries(schemas).map(([name, value]) => [name, forbidAdditionalProperties(value)]),
  );
  const isMessage = inner['type'] === 'object' && inner['properties'] !== undefined;
  return (isMessage ? { additionalProperties: false, ...inner } : inner) as T;
}

function messageFacts(message: unknown): string[] {
  const { content = {} } = (message ?? {}) as { content?: Contents };
  return Object.entries(content).flatMap(([type, { schema }]) => fieldFacts(schema ?? {}, type));
}

function fieldFacts(schema: Schema, at: string): string[] {
  const { $ref, allOf, oneOf, items, properties, required } = schema as {
    $ref?: string;
    allOf?: Schema[];
    oneOf?: Schema[];
    items?: Schema;
    properties?: Record<string, Schema>;
    required?: string[];
  };
  if ($ref !== undefined) return [`${at}: ${$ref.split('/').at(-1)}`];
  const parts = [...(allOf ?? []), ...(oneOf ?? [])];
  if (parts.length > 0) return parts.flatMap((part) => fieldFacts(part, at));
  return [
    `${at}: ${String(schema['type'])}`,
    ...(items === undefined ? [] : fieldFacts(items, `${at}[]`)),
    ...Object.entries(properties ?? {}).flatMap(([property, value]) =>
      fieldFacts(value, `${at}.${property}${required?.includes(property) === true ? '' : '?'}`),
    ),
  ];
}
