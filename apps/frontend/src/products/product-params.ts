import type { PipeTransform } from '@nestjs/common';
import { parsePage, parseProductName, type ProductName } from '@toystore/contracts';
import { ParsedBy, ProblemError } from '@toystore/service';
import { IsOptional } from 'class-validator';
import { pagesMax } from '../catalog/catalog-reader.js';
import { unknownProduct } from './unknown-product.js';

export class ProductParams {
  @ParsedBy(parseProductName, (name) => unknownProduct(String(name)))
  readonly name!: ProductName;
}

/** Parses a name as `ProductParams` does. It runs on every hit of the cache, and is cheaper than validating a class. */
export const productNamePipe: PipeTransform<string, ProductName> = {
  transform(raw) {
    const name = parseProductName(raw);
    if (name === undefined) throw unknownProduct(raw);
    return name;
  },
};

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
