import { SetMetadata } from '@nestjs/common';

/** Has the effect of `@ApiExcludeController()`, without a dependency on `@nestjs/swagger`. */
export function HideFromOpenApi(): ClassDecorator {
  return SetMetadata('swagger/apiExcludeController', [true]);
}
