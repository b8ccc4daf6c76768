export { type Figure, tooFewSamples } from './chart/figure.js';
export { type ChartLine, lineChart, type LineChart, type Tone } from './chart/line-chart.js';
export { legend, type Span, timeline, type Timeline, type TimelineRow } from './chart/timeline.js';
export { backToBack } from './fleet/back-to-back.js';
export { courseParts, courseRows, secondsOf, startOf } from './fleet/course-rows.js';
export { describeFailedRequest, type FailedRequest } from './fleet/failed-request.js';
export { fleetPage, problems } from './fleet/fleet-page.js';
export {
  type FleetReport,
  isRunOk,
  isWrong,
  type LatencySummary,
  type Mismatch,
  type RunReport,
} from './fleet/fleet-report.js';
export { hitRate } from './fleet/hit-rate.js';
export { latencyCharts, latencyTable, milliseconds, type RunSeries } from './fleet/latency-charts.js';
export { gradedRequirements, type RequirementId, type RequirementResult } from './fleet/requirement-result.js';
export { CourseRecorder, type CourseSlice, lengthOf, type Pause, type RunCourse } from './fleet/run-course.js';
export { hasEnoughSamples, sampleRule, shownPercentile } from './fleet/sample-size.js';
export { sweepWarning } from './fleet/sweep-warning.js';
export { verdict } from './fleet/verdict.js';
export { markup, Markup, type Part } from './page/markup.js';
export { page, type PageContents, section, table, type Tile, tiles } from './page/page.js';
