import { readdir } from 'node:fs/promises';
import { ProblemError } from '../problem/problem-error.js';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { readStaticFile, sendStaticFile, staticFile, type StaticFile, type StaticFiles } from './static-file.js';
import { redirectFromTrailingSlash } from './trailing-slash.js';

export interface PageOptions {
  /** Changes the markup of `index.html` when it is read. */
  readonly edit?: ((markup: string) => string) | undefined;
  /** Other origins to which the page's scripts may connect, as a `connect-src` source list. */
  readonly connectTo?: string;
}

/** Serves one static web page of the store, with its scripts, styles and images. */
export class Page {
  private readonly policy: string;

  constructor(
    private readonly files: StaticFiles,
    { connectTo }: PageOptions = {},
  ) {
    // Allows scripts, styles, images and requests only from this origin, and forbids inline code and framing.
    this.policy =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; " +
      `connect-src 'self'${connectTo === undefined ? '' : ` ${connectTo}`}; ` +
      "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  }

  open(request: FastifyRequest, reply: FastifyReply): void {
    if (!redirectFromTrailingSlash(request, reply)) this.sendFile('index.html', request, reply);
  }

  /**
   * Responds with one of the page's files.
   *
   * @throws `ProblemError` with the code `not-found` if the page has no such file.
   */
  sendFile(name: string, request: FastifyRequest, reply: FastifyReply): void {
    const file = this.files.get(name);
    if (!file) throw new ProblemError('not-found', 'This page has no such file.');
    void reply.header('content-security-policy', this.policy);
    sendStaticFile(file, request, reply);
  }
}

/** The folder with the files that the pages share, such as `theme.css`. */
const themeFolder = new URL('../../src/pages/', import.meta.url);

/**
 * Loads a page from the HTML, CSS, SVG and JavaScript files in these folders.
 *
 * @throws If a folder cannot be read, for example because the application has not been built.
 */
export async function readPage(folders: readonly URL[], options: PageOptions = {}): Promise<Page> {
  const files = new Map<string, StaticFile>();
  for (const folder of [themeFolder, ...folders]) {
    for (const file of await filesIn(folder)) {
      if (/\.(?:html|css|svg|js)$/.test(file)) files.set(file, await readStaticFile(new URL(file, folder)));
    }
  }
  const index = files.get('index.html');
  if (options.edit !== undefined && index !== undefined)
    files.set('index.html', staticFile(Buffer.from(options.edit(index.body.toString('utf8'))), index.contentType));
  return new Page(files, options);
}

async function filesIn(folder: URL): Promise<string[]> {
  try {
    return await readdir(folder);
  } catch (cause) {
    throw new Error(`The page's folder ${folder.pathname} cannot be read. Build the application first: npm run build`, {
      cause,
    });
  }
}
