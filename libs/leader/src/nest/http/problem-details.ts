import { STATUS_CODES } from 'node:http';
import { HttpException } from '@nestjs/common';

/** Returns an RFC 9457 body. Its title is the standard phrase of the status, unless `members` contains a `title`. */
export function problemDetails(status: number, detail: string, members: object = {}): object {
  return { type: 'about:blank', title: STATUS_CODES[status], status, detail, ...members };
}

export function problemException(status: number, detail: string, members?: object, cause?: unknown): HttpException {
  return new HttpException(problemDetails(status, detail, members), status, { cause });
}
