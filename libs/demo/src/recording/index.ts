// Browser code imports this file because it cannot resolve package names. The server responds with the files of
// `@toystore/contracts/recording` in its place (see page-files.ts).
export { describeEvent, nodesOf, readRecording, recordingLimits } from '@toystore/contracts/recording';
