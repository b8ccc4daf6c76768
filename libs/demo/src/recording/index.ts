// Browsers cannot resolve package names. When they request this file, they are served the package's folder (see
// page-files.ts).
export { describeEvent, nodesOf, readRecording, recordingLimits } from '@toystore/contracts/recording';
