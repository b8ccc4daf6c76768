// What the build and the launchers that it generates share. Imports nothing but Node.js, and is no API for applications.
export { areInputsUnchanged, areModulesWanted, bundleFiles, describeInput, launch, loadBundle } from './launch.js';
export { encodeSourceLines, type SourceLine } from './source-lines.js';
