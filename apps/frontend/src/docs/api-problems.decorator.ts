import { applyDecorators } from '@nestjs/common';
import { ApiExtraModels, ApiResponse, getSchemaPath } from '@nestjs/swagger';
import { type ProblemCode, ProblemDetails, problemTypes, problemTypeUri } from '@toystore/contracts';

/** Documents the error responses of a route. Each status gets one response, which lists its possible problem types. */
export function ApiProblems(...codes: readonly ProblemCode[]): MethodDecorator & ClassDecorator {
  const byStatus = Map.groupBy(codes, (code) => problemTypes[code].status);
  const responses = [...byStatus].map(([status, sameStatus]) =>
    ApiResponse({
      status,
      description: sameStatus.map((code) => `${problemTypes[code].title} (\`${problemTypeUri(code)}\`)`).join('; '),
      content: { 'application/problem+json': { schema: { $ref: getSchemaPath(ProblemDetails) } } },
    }),
  );
  return applyDecorators(ApiExtraModels(ProblemDetails), ...responses);
}
