export { Lessons } from './lessons.js';
export { simulatorRules } from './simulator-rules.js';
