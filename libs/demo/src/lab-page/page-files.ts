import { type Page, readPage } from '@toystore/service/pages';
import type { FastifyReply, FastifyRequest } from 'fastify';

const project = new URL('../../', import.meta.url);

const own = (name: string): readonly string[] => [`src/${name}/`, `dist/browser/${name}/`];

/** Maps each URL path segment below `/lab` to the folders from which its files are served. */
const folders = {
  files: own('live'),
  player: own('player'),
  picture: own('picture'),
  control: ['dist/browser/control/'],
  recording: ['dist/browser/recording/'],
};
type Folder = keyof typeof folders;

/** The routes of the page that replays recorded runs, below `/lab`. */
export const playerRoutes = ['play', 'rules'];

/** The routes of the demo pages' static files, below `/lab`. */
export const fileRoutes = Object.keys(folders).map((folder) => `${folder}/:file`);

/** The files of the lab's pages. A folder is read on its first request, because most processes never serve one. */
export class PageFiles {
  private readonly read = new Map<Folder, Promise<Page>>();

  /** @param edit transforms the markup of the pages */
  constructor(private readonly edit?: (markup: string) => string) {}

  /** Responds to a request for one of the {@link fileRoutes}. */
  async send(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const page = await this.folder(request.routeOptions.url?.split('/').at(-2) as Folder);
    page.sendFile((request.params as { readonly file: string }).file, request, reply);
  }

  folder(name: Folder): Promise<Page> {
    let page = this.read.get(name);
    if (page === undefined) {
      page = readPage(
        folders[name].map((folder) => new URL(folder, project)),
        // The content security policy lets the page call the local process supervisor, which requires its own token.
        { connectTo: 'http://127.0.0.1:*', edit: this.edit },
      );
      this.read.set(name, page);
      page.catch(() => this.read.delete(name));
    }
    return page;
  }
}
