export { matchesEtag } from './if-none-match.js';
export { Page, readPage } from './page.js';
export { readStaticFile, sendStaticFile, staticFile, type StaticFile } from './static-file.js';
export { redirectFromTrailingSlash } from './trailing-slash.js';
