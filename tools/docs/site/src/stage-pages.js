// Copies the manual into the folder that VitePress reads. The pages stay plain Markdown that a Git host can show.
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { checkout, staged } from './folders.js';
import { rewriteLinks } from './links.js';

/** The repository's URL, from package.json. Without it, links to source files become plain text. */
export const repository = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).repository?.url.replace(
  /^git\+|\.git$/g,
  '',
);

/** The path of a page in the site: a folder's README.md is its index page. */
export const sitePath = (page) => page.replace(/(^|\/)README\.md$/, '$1index.md');

/** Copies README.md and all linked pages for VitePress. Returns their source paths. */
export function stagePages() {
  const pages = new Set(['README.md']);
  for (const page of pages) {
    const text = rewriteLinks(readFileSync(join(checkout, page), 'utf8'), (link, { isImage }) => {
      const [path, anchor] = link.split('#');
      const hash = anchor === undefined ? '' : `#${anchor}`;
      const target = posix.join(posix.dirname(page), decodeURIComponent(path));
      if (!existsSync(join(checkout, target))) throw new Error(`${page} links to ${link}, which does not exist.`);
      if (target.endsWith('.md')) {
        pages.add(target);
        return `/${sitePath(target)}${hash}`;
      }
      if (isImage || target.startsWith('docs/')) {
        cpSync(join(checkout, target), join(staged, 'public', target), { recursive: true });
        return `/${target}`;
      }
      return repository && `${repository}/blob/main/${target}${hash}`;
    });
    const file = join(staged, sitePath(page));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text.replaceAll(/^<!--.*-->\n/gm, ''));
  }
  return pages;
}
