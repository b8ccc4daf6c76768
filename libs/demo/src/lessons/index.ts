export { Lessons, type RuleSource } from './lessons.js';
export { simulatorRules } from './simulator-rules.js';
