import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { pages, read, sources, workspace } from './repository-files.js';

/**
 * Matches a source path or a TypeScript file name in backticks. Paths under `test/` are skipped, because they refer to
 * the reader's own application.
 */
const sourcePath = /`(?!test\/|[^`]*\bdist\b)((?:apps|libs|tools|docs|src)(?:\/[\w.-]+)+|\w[\w./-]*\.ts)\/?`/g;
const manualLink = /(?<!tools\/)\bdocs\/[\w/-]+\.md(#[\w-]+)?/g;
const sourceFile = /(?<!spec)\.(ts|sh|mjs|ya?ml|json)$/;
/** Matches a relative path of a page in the comment of a manifest or script. */
const relativeLink = /(?<= )(?!docs\/)[\w./-]+\.md(#[\w-]+)?/g;

describe('the documentation', () => {
  it.each(pages)('has no broken relative link in %s', (page) => {
    const text = read(page);
    const links = [...text.matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link);

    expect(links.filter((link) => !leadsSomewhere(join(workspace, page), link))).toEqual([]);
  });

  it.each(pages)('mentions no source path that is missing from the repository (page: %s)', (page) => {
    const text = read(page);
    const paths = [...text.matchAll(sourcePath)].map(([, path = '']) => path);

    expect(paths.filter((path) => !sources.some((source) => `/${source}`.endsWith(`/${path}`)))).toEqual([]);
  });

  it('has every page and heading that the source code links to', () => {
    const links = sources.filter((path) => sourceFile.test(path)).flatMap((path) => read(path).match(manualLink) ?? []);

    expect(links).not.toEqual([]);
    expect([...new Set(links)].filter((link) => !leadsSomewhere(join(workspace, 'README.md'), link))).toEqual([]);
  });

  it('has every page and heading that its manifests and scripts link to', () => {
    const links = sources
      .filter((path) => path.startsWith('docs/') && sourceFile.test(path))
      .flatMap((path) => (read(path).match(relativeLink) ?? []).map((link) => ({ path, link })));

    expect(links).not.toEqual([]);
    expect(links.filter(({ path, link }) => !leadsSomewhere(join(workspace, path), link))).toEqual([]);
  });
});

function leadsSomewhere(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? page : join(dirname(page), decodeURIComponent(path));
  if (!existsSync(target) || relative(workspace, target).startsWith('..')) return false;
  return (
    anchor === undefined || (statSync(target).isFile() && anchorsIn(readFileSync(target, 'utf8')).includes(anchor))
  );
}

/** The anchors that GitHub generates for the headings. */
function anchorsIn(text: string): readonly string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}
