import { ProblemError, type ProblemExtra } from '@toystore/service';

const shownNameLengthMax = 64;

/** @param similar the name of an existing product that the client may have meant */
export function unknownProduct(name: string | undefined, similar?: string, extra: ProblemExtra = {}): ProblemError {
  const shown = (name ?? '').slice(0, shownNameLengthMax);
  const detail =
    similar === undefined ? `There is no product '${shown}'.` : `There is no '${shown}'; did you mean '${similar}'?`;
  return new ProblemError('unknown-product', detail, extra);
}

/** The response to a URL such as `/products/ball/bat`, which was probably meant for the toy `ball/bat`. */
export function unencodedSlash(url: string): ProblemError {
  const name = url.replace(/^\/products\//, '').replace(/\?.*$/, '');
  return new ProblemError(
    'not-found',
    `There is nothing at this address. Encode a slash in the name of a toy as %2F: /products/${name.replaceAll('/', '%2F')}. If you did encode it, a proxy has decoded it. With nginx, omit the path at the end of proxy_pass (http://host:8080, without a slash).`,
  );
}
