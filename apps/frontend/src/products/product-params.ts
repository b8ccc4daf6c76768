import { parsePage, parseProductName, type ProductName } from '@toystore/contracts';
import { ParsedBy, ProblemError } from '@toystore/service';
import { IsOptional } from 'class-validator';
import { pagesMax } from '../catalog/catalog-reader.js';
import { unknownProduct } from './unknown-product.js';

export class ProductParams {
  @ParsedBy(parseProductName, (name) => unknownProduct(String(name)))
  readonly name!: ProductName;
}

export class ProductListQuery {
  @IsOptional()
  @ParsedBy(
    parseExistingPage,
    () => new ProblemError('bad-request', `The page must be a whole number from 1 to ${pagesMax}.`),
  )
  readonly page?: number;
}

function parseExistingPage(raw: unknown): number | undefined {
  const page = parsePage(raw);
  return page !== undefined && page <= pagesMax ? page : undefined;
}
