import { parsePage, parseProductName } from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import { IsOptional } from 'class-validator';
import { pagesMax } from '../catalog/catalog-reader.js';
import { ParsedBy } from '../validation/parsed-by.decorator.js';
import { unknownProduct } from './unknown-product.js';

export class ProductParams {
  @ParsedBy(parseProductName, (name) => unknownProduct(String(name)))
  readonly name!: string;
}

export class ProductListQuery {
  @IsOptional()
  @ParsedBy(
    parseExistingPage,
    () => new ProblemError('bad-request', `The page must be a whole number from 1 to ${pagesMax}.`),
  )
  readonly page?: string;
}

function parseExistingPage(raw: unknown): number | undefined {
  const page = parsePage(raw);
  return page !== undefined && page <= pagesMax ? page : undefined;
}
