import { ProblemError } from '@toystore/service';

/** An empty, `.` or `..` segment. It would select another route, and percent-encoding does not prevent that. */
const structuralSegment = /\/(?:\.|%2e){0,2}(?:\/|$)/i;

/** Returns the path and query in the form that an HTTP client sends, which is the form that must be signed. */
export function requestTargetOf(path: string): string {
  const [rawPath = ''] = path.split('?', 1);
  if (structuralSegment.test(rawPath))
    throw new ProblemError('not-found', "A name in a path cannot be empty, '.' or '..'.");
  const { pathname, search } = new URL(path, 'http://leader.invalid');
  if (pathname !== rawPath || path.includes('#'))
    throw new TypeError(
      `${JSON.stringify(path)} is not a valid path. Start it with '/', and escape text with encodeURIComponent.`,
    );
  return pathname + search;
}
