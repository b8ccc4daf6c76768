export { withWarnings } from './list/list-warnings.js';
export { problemLines } from './list/problem-lines.js';
export { type InvalidList, type ParsedList, parseToys, type Toy } from './list/toys-csv.js';
export { optionsInQuery, optionsInSetting } from './table/list-options.js';
export { ToyListError } from './toys-problem.js';
