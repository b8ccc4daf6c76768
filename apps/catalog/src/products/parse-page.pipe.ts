import { Injectable, type PipeTransform } from '@nestjs/common';
import { parsePage } from '@toystore/contracts';
import { ProblemError } from '@toystore/service';

/** Parses an optional page number. It costs less than a DTO, which would run class-validator on each cache miss. */
@Injectable()
export class ParsePagePipe implements PipeTransform {
  transform(raw: unknown): number | undefined {
    if (raw === undefined) return undefined;
    const page = parsePage(raw);
    if (page === undefined) throw new ProblemError('bad-request', 'The page must be a whole number of at least 1.');
    return page;
  }
}
