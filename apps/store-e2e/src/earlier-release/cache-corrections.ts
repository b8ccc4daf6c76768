import type { Difference } from './cache-comparison.js';

/** A permitted difference between the current cache and some releases. */
interface Correction {
  readonly releases: readonly string[];
  /** What these releases did wrong. A difference that corrects nothing is a regression, and does not belong here. */
  readonly wrongResult: string;
  /** Set if only the additional seeds of the nightly test generate such an application. */
  readonly isNightlyOnly?: true;
  explains(difference: Difference): boolean;
}

const validation = ['etag', 'isRevalidated'];
const content = ['body', 'content-length', ...validation];

/** Whether the difference is in one of the properties, and the current value is the one without a cache. */
function restores({ property, now, uncached }: Difference, properties: readonly string[]): boolean {
  return properties.includes(property) && uncached !== undefined && now[property] === uncached[property];
}

/** Whether the difference is in the headers of a response that the cache no longer stores. */
function isNoLongerStored(difference: Difference): boolean {
  const { property, before, now } = difference;
  const becamePrivate = before['cache-control'] === 'no-cache' && now['cache-control'] === 'private, no-cache';
  return (becamePrivate && property === 'cache-control') || restores(difference, validation);
}

const corrections: readonly Correction[] = [
  {
    releases: ['0.3.0'],
    wrongResult: 'A revalidation passed undefined to an outer interceptor, which failed with 500.',
    explains: (it) =>
      it.where['isChangedOutside'] === true &&
      String(it.where['action']).includes('if-none-match') &&
      it.before['status'] === 500 &&
      it.now['status'] !== 500 &&
      restores(it, [it.property]),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'A hit rendered the template without the values that the handler had put in res.locals.',
    explains: (it) =>
      it.where['handler'] === '@Render with locals' && (restores(it, [...content, 'hasHits']) || isNoLongerStored(it)),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "A tenant that a request header selects received another tenant's response.",
    explains: (it) => it.where['handler'] === 'tenant header' && restores(it, content),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "Clients shared a response although they differed in a header that a middleware's Vary names.",
    explains: (it) =>
      it.where['handler'] === 'Vary from a middleware' && (restores(it, content) || isNoLongerStored(it)),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "A HEAD request was served from another language's entry.",
    // It is a miss now, which shows only if the result is empty, because the cache does not store that for HEAD.
    explains: (it) =>
      String(it.where['action']).startsWith('HEAD') &&
      ['nothing', 'own redirect'].includes(String(it.where['handler'])) &&
      isNoLongerStored(it),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'A route whose handler sets Vary was never cached.',
    explains: ({ where, property, now }) => {
      const cached: Difference['now'] = {
        hasHits: true,
        isRevalidated: true,
        etag: 'opaque',
        'cache-control': 'no-cache',
      };
      return where['handler'] === 'Vary from the handler' && property in cached && now[property] === cached[property];
    },
  },
  {
    releases: ['0.3.0'],
    wrongResult: "A hit skipped Fastify's reply.serializer.",
    explains: (it) => it.where['surrounding'] === 'reply.serializer' && restores(it, [...content, 'content-type']),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "The cache's ETag did not cover changes to the body after the cache, so a 304 confirmed a stale page.",
    explains: (it) =>
      it.where['isChangedOutside'] === true && restores(it, it.before['isRevalidated'] === true ? content : validation),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "The cache replaced the application's Cache-Control, even no-store.",
    explains: (it) => it.now['cache-control'] !== undefined && restores(it, ['cache-control']),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'A Content-Type from a middleware lacked the charset that the framework adds.',
    explains: (it) =>
      it.where['surrounding'] === 'middleware that sets the content type' && restores(it, ['content-type']),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'When an outer interceptor retried, an absent() result was sent as a body with status 200.',
    isNightlyOnly: true,
    explains: (it) =>
      it.where['handler'] === 'absent' &&
      it.where['binding'] === 'outer retry' &&
      it.before['status'] === 200 &&
      restores(it, ['status', ...content]),
  },
  {
    releases: ['0.4.0'],
    wrongResult: "cache-manager's set left a route stale, and its get did not find the route's entry.",
    // The comparison with 0.3.0 checks the current values.
    explains: ({ where, property }) =>
      String(where['example']).endsWith("set under a route's key") && ['value', 'body'].includes(property),
  },
  {
    releases: ['0.4.0'],
    wrongResult: 'A harmless value on the request prevented every hit, and no option could allow it.',
    explains: ({ where, property }) =>
      String(where['example']).endsWith('request.startTime') && ['hasHits', 'cache-control'].includes(property),
  },
];

function correctionOf(difference: Difference): Correction | undefined {
  return corrections.find(({ releases, explains }) => releases.includes(difference.release) && explains(difference));
}

/** Describes the differences that no correction explains, once for each route and property. */
export function regressions(differences: readonly Difference[]): string[] {
  const descriptions = new Map<string, string>();
  for (const { release, where, property, before, now } of differences.filter((each) => !correctionOf(each))) {
    const id = JSON.stringify([release, property, { ...where, step: undefined, action: undefined }]);
    const [was, is, at] = [before[property], now[property], where].map((value) => JSON.stringify(value));
    if (!descriptions.has(id)) descriptions.set(id, `${property} was ${was} in ${release} and is ${is} at ${at}`);
  }
  return [...descriptions.values()];
}

/** Describes the corrections that explain no difference from one of their releases. */
export function absentCorrections(differences: readonly Difference[]): string[] {
  return corrections
    .filter(({ isNightlyOnly }) => !isNightlyOnly)
    .flatMap((correction) =>
      correction.releases
        .filter((release) => !differences.some((each) => each.release === release && correctionOf(each) === correction))
        .map((release) => `${release}: ${correction.wrongResult}`),
    );
}
