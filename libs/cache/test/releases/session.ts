import { Browser, type Page, type Visit } from '../differential/browser.js';

const browserHeaders: Visit['headers'] = {
  accept: 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8',
  'accept-encoding': 'gzip, deflate, br, zstd',
  'accept-language': 'en-US,en;q=0.9',
  'sec-ch-ua-mobile': '?0',
  'sec-ch-ua-platform': '"Linux"',
  'sec-fetch-dest': 'document',
  'sec-fetch-mode': 'navigate',
  'sec-fetch-site': 'same-origin',
  'upgrade-insecure-requests': '1',
  'user-agent': 'Mozilla/5.0 (X11; Linux x86_64) Chrome/140.0.0.0',
};
const stallMs = 900;
const attemptsMax = 5;

/** The properties of a response or of another result, each of which is compared separately. */
type Result = Readonly<Record<string, unknown>>;

/** Records what the clients of one application observe. */
export class Session {
  readonly observations: { readonly where: object; readonly result: Result }[] = [];
  /** Describes the next observations. */
  where: object = {};
  private browser = new Browser('');
  private readonly cleanups: (() => unknown)[] = [];
  private lastObservedMs = 0;
  private firstStall: string | undefined;

  /**
   * Runs the script and returns its observations. A stall can expire a lease, which rightly costs hits, so a run with a
   * stall is repeated regardless of its results.
   */
  static async record(script: (session: Session) => Promise<void>): Promise<Session['observations']> {
    const stalls: string[] = [];
    while (stalls.length < attemptsMax) {
      const session = new Session();
      try {
        await script(session);
      } finally {
        session.browser.close();
        for (const cleanUp of session.cleanups.reverse()) await cleanUp();
      }
      if (session.firstStall === undefined) return session.observations;
      stalls.push(session.firstStall);
    }
    throw new Error(`An application stalled for more than ${stallMs} ms in every run:\n${stalls.join('\n')}`);
  }

  /** Directs the following requests to an application that is ready to cache. */
  connect(origin: string): void {
    this.browser.close();
    this.browser = new Browser(origin);
    this.lastObservedMs = performance.now();
  }

  defer(cleanUp: () => unknown): void {
    this.cleanups.push(cleanUp);
  }

  observe(action: string, result: Result): void {
    const where = { ...this.where, step: this.observations.length, action };
    const elapsedMs = performance.now() - this.lastObservedMs;
    if (elapsedMs > stallMs) this.firstStall ??= `${Math.round(elapsedMs)} ms at ${JSON.stringify(where)}`;
    this.lastObservedMs = performance.now();
    this.observations.push({ where, result });
  }

  async visit(visit: Visit): Promise<Page> {
    const page = await this.browser.visit({ ...visit, headers: { ...browserHeaders, ...visit.headers } });
    const { date: _date, age: _age, 'cache-status': _status, ...headers } = page.headers;
    const action = `${visit.method} /${visit.path} ${JSON.stringify({ ...visit.headers, 'if-none-match': visit.condition })}`;
    this.observe(action, { ...headers, status: page.status, body: page.body, isRevalidated: page.isRevalidated });
    return page;
  }

  /** Sends only the given headers. Records the body or the error status, and whether it was a hit, as one `value`. */
  async read(action: string, path: string, headers: Visit['headers'] = {}): Promise<void> {
    const page = await this.browser.visit({ method: 'GET', path, headers, condition: undefined });
    this.observe(action, { value: `${page.status === 200 ? page.body : page.status}${isHit(page) ? ' (hit)' : ''}` });
  }

  /** Requests a page twice and revalidates it. Records the responses, and whether any of them was a hit. */
  async browse(path: string, headers: Visit['headers'] = {}): Promise<void> {
    const pages: Page[] = [];
    for (const condition of [undefined, undefined, '$tag'])
      pages.push(await this.visit({ method: 'GET', path, headers, condition }));
    this.observe(`GET /${path}`, { hasHits: pages.some(isHit) });
  }
}

function isHit(page: Page): boolean {
  return page.headers['cache-status']?.includes('; hit') === true;
}

/** Starts an application and uses it. It may use only what the previous release also exports. */
export type Script = (session: Session, databaseUrl: string) => Promise<void>;
