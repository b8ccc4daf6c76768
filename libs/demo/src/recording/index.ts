export { describeEvent, nodesOf } from './describe-event.js';
export type { Lesson, Rule } from './lesson.js';
export { readRecording, type ReadRecording } from './read-recording.js';
export {
  type Happening,
  type RecordedEvent,
  type RecordedNode,
  type Recording,
  type RecordingHeader,
  recordingLimits,
} from './recording.js';
export { writeRecording } from './write-recording.js';
