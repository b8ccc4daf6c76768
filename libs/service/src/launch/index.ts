// What the build and the store's `main.js` files share. Imports nothing but Node.js, and is no API for applications.
export { areInputsUnchanged, bundleFiles, describeInput, launch, loadBundle } from './launch.js';
export { encodeSourceLines, type SourceLine } from './source-lines.js';
