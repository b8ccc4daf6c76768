// Browsers know no package names. They ask for this file, and are served the package's folder (see page-files.ts).
export { describeEvent, nodesOf, readRecording, recordingLimits } from '@toystore/contracts/recording';
