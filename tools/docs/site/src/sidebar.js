// The sidebar is the table of contents in docs/README.md, so that the two cannot differ.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { checkout } from './folders.js';
import { sitePath } from './stage-pages.js';

/** One section for each `##` heading and one group for each `###` heading. Throws if a page of docs/ is not listed. */
export function manualSidebar() {
  const sections = [];
  const files = readdirSync(join(checkout, 'docs'), { recursive: true }).map((file) => file.replaceAll('\\', '/'));
  const unlisted = new Set(files.filter((file) => file.endsWith('.md')));
  unlisted.delete('README.md');
  // Pages that are listed before the first heading are at the top level.
  let items = sections;
  for (const line of readFileSync(join(checkout, 'docs/README.md'), 'utf8').split('\n')) {
    const [, level, title] = /^(##|###) (.+)$/.exec(line) ?? [];
    const [, label, page] = /^- \[(.+?)\]\(([^)#]+\.md)\)/.exec(line) ?? [];
    if (level === '##') sections.push({ text: plain(title), collapsed: true, items: (items = []) });
    else if (level === '###') sections.at(-1).items.push({ text: plain(title), items: (items = []) });
    else if (page !== undefined) {
      items.push({ text: plain(label), link: `/${sitePath(posix.join('docs', page))}` });
      unlisted.delete(page);
    }
  }
  if (unlisted.size > 0) throw new Error(`Add these pages to docs/README.md: ${[...unlisted].join(', ')}.`);
  return sections;
}

function plain(markdown) {
  return markdown.replaceAll('`', '');
}
