// Builds the site and checks its links. With --serve, then serves it on the loopback interface.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build } from 'vitepress';
import { built, site, staged } from './folders.js';
import { brokenLinks } from './links.js';
import { manualSidebar } from './sidebar.js';
import { stagePages } from './stage-pages.js';

rmSync(staged, { recursive: true, force: true });
const pages = stagePages();
writeFileSync(join(staged, 'sidebar.json'), JSON.stringify(manualSidebar()));
await build(site);

const files = readdirSync(built, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map((entry) => join(entry.parentPath, entry.name))
  .map((file) => [
    `/${relative(built, file).replaceAll('\\', '/')}`,
    file.endsWith('.html') ? readFileSync(file, 'utf8') : undefined,
  ]);
const broken = brokenLinks(new Map(files));
if (broken.length > 0) {
  console.error(`The site has ${broken.length} broken links:\n${broken.join('\n')}`);
  process.exit(1);
}
console.log(`Built ${pages.size} pages in ${built}. No link is broken.`);

if (process.argv.includes('--serve')) {
  const { preview } = await import('vite');
  const server = await preview({
    configFile: false,
    appType: 'mpa',
    build: { outDir: built },
    preview: { host: '127.0.0.1', port: Number(process.env.PORT ?? 4173) },
  });
  console.log(`The manual is at ${server.resolvedUrls.local[0]}. Ctrl-C stops the server.`);
}
