import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';

// VitePress would treat links to these configuration files as links to pages.
process.env.VITE_EXTRA_EXTENSIONS = 'env,service,sh';

const dist = join(import.meta.dirname, '../dist');

/** Escapes `{{` in text and inline code, because Vue would evaluate `{{ … }}` as an expression. */
function keepBraces({ renderer: { rules } }) {
  for (const name of ['text', 'code_inline']) {
    const render = rules[name];
    rules[name] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
  }
}

export default defineConfig({
  title: 'Quorumkit',
  description: 'Leader election, scheduled jobs and a coherent cache for NestJS, and a toy store that is built on them',
  srcDir: join(dist, 'pages'),
  outDir: join(dist, 'html'),
  cacheDir: join(dist, 'cache'),
  metaChunk: true,
  // src/build.js checks every link of the finished pages, including its anchor.
  ignoreDeadLinks: true,
  // Render Markdown as GitHub does: generate the same anchors, and treat braces and angle brackets as plain text.
  markdown: { anchor: { slugify: slug }, attrs: { disable: true }, html: false, config: keepBraces },
  themeConfig: {
    nav: [{ text: 'Manual', link: '/docs/' }],
    sidebar: JSON.parse(readFileSync(join(dist, 'pages/sidebar.json'), 'utf8')),
    outline: [2, 3],
    search: { provider: 'local' },
  },
});
