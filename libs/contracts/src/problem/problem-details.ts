import { FieldProblem } from '../validation/field-problem.js';
import { IntegerProperty, ListProperty, MessageProperty, PriceProperty, TextProperty } from '../validation/property.js';

import { type ProblemCode, problemTypes, problemTypeUri } from './problem-types.js';

/** The `error` member of a problem document: its status and message. */
export class ErrorSummary {
  @IntegerProperty({ min: 400, max: 599, example: 404, description: 'the HTTP status' })
  code!: number;

  @TextProperty({ lengthMax: 4096, example: "There is no product 'tuxx'." })
  message!: string;
}

/** The body of every error response: RFC 9457 problem details, plus the `error` member. */
export class ProblemDetails {
  @TextProperty({ lengthMax: 128, example: 'urn:toystore:problem:unknown-product' })
  type!: string;

  @TextProperty({ lengthMax: 128, example: 'There is no such product' })
  title!: string;

  @IntegerProperty({ min: 400, max: 599, example: 404 })
  status!: number;

  @TextProperty({ lengthMax: 4096, example: "There is no product 'tuxx'." })
  detail!: string;

  @TextProperty({
    lengthMax: 4096,
    optional: true,
    example: '/products/tuxx',
    description: 'the request path',
  })
  instance?: string;

  @ListProperty(FieldProblem, { countMax: 50, optional: true, description: 'validation errors in the request body' })
  errors?: readonly FieldProblem[];

  @PriceProperty({ optional: true, description: 'the unit price at which an order was refused as `price-too-high`' })
  price?: number;

  @MessageProperty(ErrorSummary)
  error!: ErrorSummary;
}

/** Members beyond the standard ones, such as `leader` and `term` of a 421. */
export type ProblemExtensions = Readonly<Record<string, unknown>>;

/**
 * Builds the body of an error response. Pass `status` only if one problem type covers several statuses, as it does for
 * an HTTP error without a type of its own. Extensions never override a standard member.
 */
export function problemDetails(
  code: ProblemCode,
  detail: string,
  more: { instance?: string; status?: number; title?: string; extensions?: ProblemExtensions } = {},
): ProblemDetails {
  const known = problemTypes[code];
  const status = more.status ?? known.status;
  return {
    ...more.extensions,
    type: problemTypeUri(code),
    title: more.title ?? known.title,
    status,
    detail,
    ...(more.instance === undefined ? undefined : { instance: more.instance }),
    error: { code: status, message: detail },
  };
}
