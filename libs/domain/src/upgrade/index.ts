export { LogVersion, logVersionProvider } from './log-version.js';
