import { expect, it } from '@jest/globals';
import { Body, Controller, Post, Put } from '@nestjs/common';
import { ApiProperty } from '@nestjs/swagger';
import { Test } from '@nestjs/testing';
import { IntegerProperty } from '@toystore/contracts';
import { IsInt, IsOptional, IsString, Max, MaxLength, Min, ValidateIf } from 'class-validator';
import { AppModule } from '../app.module.js';
import { publicApp } from '../testing/public-app.js';

class PlainBody {
  @IsInt() @Min(1) @Max(5) stars!: number;
  @IsOptional() @MaxLength(9) text?: string;
  @IsString({ each: true }) tags: string[] = [];
  @ValidateIf(({ stars }) => stars === 1) @IsString() complaint?: string;
}
class MixedBody extends PlainBody {
  @IntegerProperty() likes!: number;
}
class UncheckedBody {
  @ApiProperty() text!: string;
}

@Controller('samples')
class SamplesController {
  @Post() add(@Body() body: PlainBody) {
    return body;
  }
  @Put() replace(@Body() body: MixedBody) {
    return body;
  }
  @Post('unchecked') unchecked(@Body() body: UncheckedBody) {
    return body;
  }
}

it('describes the bodies that the global pipe accepts, whichever decorators declare them', async () => {
  const app = await publicApp({
    builder: Test.createTestingModule({ imports: [AppModule], controllers: [SamplesController] }),
  });

  const { schemas } = (await app.inject('/docs/openapi.json')).json().components;
  await app.close();

  const properties = {
    stars: { type: 'integer', minimum: 1, maximum: 5 },
    text: { type: 'string', maxLength: 9 },
    tags: { type: 'array', items: { type: 'string' } },
    complaint: {},
  };
  expect(schemas.PlainBody).toEqual({ type: 'object', properties, required: ['stars'], additionalProperties: false });
  expect(schemas.MixedBody).toMatchObject({ properties, required: ['likes', 'stars'], additionalProperties: false });
  expect(schemas.UncheckedBody).not.toHaveProperty('additionalProperties');
});
