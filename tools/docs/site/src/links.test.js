import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokenLinks, rewriteLinks } from './links.js';

test('rewriteLinks rewrites relative Markdown links, and leaves code and absolute links unchanged', () => {
  const kept = '`[a](b)` [web](https://example.com) [here](#top)\n```ts\nhandlers[0](event)\n```\n';

  assert.equal(
    rewriteLinks(`[\`x[]\`](x.md) ![picture](p.png) [source](s.ts) ${kept}`, (link) =>
      link.endsWith('.ts') ? undefined : `/${link}`,
    ),
    `[\`x[]\`](/x.md) ![picture](/p.png) source ${kept}`,
  );
});

test('brokenLinks reports links to missing pages, anchors and images', () => {
  const files = new Map([
    ['/index.html', '<h1 id="top">Top</h1><a href="./docs/#größe">ok</a><a class="x" href="/gone.html">no</a>'],
    ['/docs/index.html', '<h2 id="größe"></h2><a href="../#top">ok</a><a href="#top">no</a><img src="/p.png">'],
  ]);

  assert.deepEqual(brokenLinks(files), [
    '/index.html: /gone.html',
    '/docs/index.html: #top',
    '/docs/index.html: /p.png',
  ]);
});
