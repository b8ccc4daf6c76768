import 'reflect-metadata';
import { describe, expect, it } from '@jest/globals';
import { ValidationPipe } from '@nestjs/common';
import { parsePage } from '@toystore/contracts';
import { IsOptional } from 'class-validator';

import { ProblemError } from '../problem/problem-error.js';

import { ParsedBy } from './parsed-by.decorator.js';
import { RequestValidationPipe } from './request-validation.pipe.js';

const invalid = (name: string) => (raw: unknown) => new ProblemError('bad-request', `${name}: ${JSON.stringify(raw)}`);

class Range {
  @ParsedBy(parsePage, invalid('first'))
  readonly first!: number;

  @ParsedBy(parsePage, invalid('step'))
  readonly step: number = 1;

  @IsOptional()
  @ParsedBy(parsePage, invalid('last'))
  readonly last?: number;
}

describe('ParsedBy', () => {
  const pipe = new RequestValidationPipe('internal');
  const parameter = { type: 'query', metatype: Range } as const;

  it.each([
    [{ first: '2' }, { first: 2, step: 1 }],
    [
      { first: '2', step: '3', last: '8' },
      { first: 2, step: 3, last: 8 },
    ],
  ])('parses %j', async (query, parsed) => {
    expect(await pipe.transform(query, parameter)).toEqual(parsed);
  });

  it.each([
    [{}, 'first: undefined'],
    [{ first: 'x' }, 'first: "x"'],
    [{ first: ['1', '2'] }, 'first: ["1","2"]'],
    [{ first: '1', step: '' }, 'step: ""'],
    [{ first: '1', last: '0' }, 'last: "0"'],
    [{ last: 'y', step: 'x', first: '1' }, 'step: "x"'],
  ])('rejects %j with the problem of the first invalid property', async (query, detail) => {
    await expect(pipe.transform(query, parameter)).rejects.toThrow(detail);
  });

  it('gives the same result when a ValidationPipe runs before or after the global pipe', async () => {
    const additional = new ValidationPipe({ transform: true });

    const before = await pipe.transform(await additional.transform({ first: '2' }, parameter), parameter);
    const after: unknown = await additional.transform(await pipe.transform({ first: '2' }, parameter), parameter);

    expect(before).toEqual({ first: 2, step: 1 });
    expect(after).toEqual(before);
  });
});
