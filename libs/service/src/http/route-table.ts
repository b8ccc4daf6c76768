/**
 * The routes of an application, used to distinguish an unknown path (404) from an unsupported method (405). It is
 * consulted only when the router finds no match, so it is simple rather than fast.
 */
export class RouteTable {
  private readonly routes: { readonly segments: readonly string[]; readonly methods: readonly string[] }[] = [];

  add(method: string | readonly string[], pattern: string): void {
    this.routes.push({ segments: pattern.split('/'), methods: [method].flat() });
  }

  /** Returns the sorted methods that a request target supports, or an empty array if no route matches it. */
  methodsAt(target: string): string[] {
    const path = target.split(/[?#]/, 1)[0] ?? '';
    const segments = path.split('/');
    const matching = this.routes.filter((route) => matches(route.segments, segments));
    return [...new Set(matching.flatMap(({ methods }) => methods))].sort();
  }
}

function matches(pattern: readonly string[], path: readonly string[]): boolean {
  if (pattern.at(-1) === '*')
    return path.length >= pattern.length && matches(pattern.slice(0, -1), path.slice(0, pattern.length - 1));
  return (
    pattern.length === path.length && pattern.every((segment, offset) => matchesSegment(segment, path[offset] ?? ''))
  );
}

function matchesSegment(pattern: string, segment: string): boolean {
  if (pattern.startsWith(':')) return segment !== '';
  try {
    return pattern === decodeURIComponent(segment);
  } catch (error) {
    // A segment that is not valid percent-encoded UTF-8 matches no route.
    return !(error instanceof URIError);
  }
}
