import { posix } from 'node:path';

const codeOrLink =
  /^(?<fence>`{3,})[^]*?^\k<fence>|(?<image>!?)\[(?<label>(?:`[^`\n]*`|[^\]`\n])*)\]\((?<link>[^)\s]+)\)|`[^`\n]*`/gm;

/**
 * Replaces the target of each relative link in Markdown, outside code. If `replace` returns `undefined`, only the
 * label of the link remains.
 */
export function rewriteLinks(markdown, replace) {
  return markdown.replaceAll(codeOrLink, (whole, ...rest) => {
    const { image, label, link } = rest.at(-1);
    if (link === undefined || /^(\w+:|#)/.test(link)) return whole;
    const target = replace(link, { isImage: image === '!' });
    return target === undefined ? label : `${image}[${label}](${target})`;
  });
}

/**
 * Finds the links within a site that lead to no file, or to no element of a page.
 *
 * @param files maps the absolute path of each file of the site to its HTML, or to `undefined` if it is not a page
 */
export function brokenLinks(files) {
  const ids = new Map([...files].map(([path, html]) => [path, new Set(attributes(html ?? '', 'id'))]));
  return [...files].flatMap(([page, html]) =>
    attributes(html ?? '', '(?:href|src)')
      .filter((link) => !/^(\w+:|\/\/)/.test(link))
      .filter((link) => {
        const [path, anchor] = link.split('#').map(decodeURIComponent);
        const file = path === '' ? page : posix.resolve(posix.dirname(page), path.replace(/\/$/, '/index.html'));
        return !files.has(file) || (Boolean(anchor) && !ids.get(file).has(anchor));
      })
      .map((link) => `${page}: ${link}`),
  );
}

function attributes(html, name) {
  return [...html.matchAll(new RegExp(`<\\w[^<>]*? ${name}="([^"]*)"`, 'g'))].map(([, value]) => value);
}
