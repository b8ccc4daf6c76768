import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { readStaticFile, type StaticFile } from '@toystore/service/pages';
import { applicationFolder } from '../application-folder.js';

/**
 * The static files of the API page. Each file is read on first request, because the Swagger UI bundle is large and most
 * processes never serve it. Only the files listed here are served.
 */
export class DocsFiles {
  private readonly locations: ReadonlyMap<string, URL>;
  private readonly cached = new Map<string, Promise<StaticFile>>();

  constructor() {
    const own = new URL('src/docs/', applicationFolder);
    const swaggerUi = new URL(
      './',
      pathToFileURL(createRequire(import.meta.url).resolve('swagger-ui-dist/package.json')),
    );
    this.locations = new Map([
      ['index.html', new URL('index.html', own)],
      ['start.js', new URL('start.js', own)],
      ['swagger-ui.css', new URL('swagger-ui.css', swaggerUi)],
      ['swagger-ui-bundle.js', new URL('swagger-ui-bundle.js', swaggerUi)],
    ]);
  }

  async find(name: string): Promise<StaticFile | undefined> {
    const location = this.locations.get(name);
    if (!location) return undefined;
    let file = this.cached.get(name);
    if (!file) {
      file = readStaticFile(location);
      this.cached.set(name, file);
      // A failed read is not cached, so the next request retries it.
      file.catch(() => this.cached.delete(name));
    }
    return file;
  }
}
