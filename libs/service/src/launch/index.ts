// Code that the build shares with the launchers that it generates, and that the lab needs without loading the rest of
// this library. It imports only Node.js modules, and is not an API for applications.
export { readCodeCache, writeCodeCache } from './code-cache.js';
export { areInputsUnchanged, areModulesWanted, bundleFiles, describeInput, launch, loadBundle } from './launch.js';
export { encodeSourceLines, type SourceLine } from './source-lines.js';
export { withVolumeAdvice } from './volume-advice.js';
