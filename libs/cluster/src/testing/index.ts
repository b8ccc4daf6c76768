export { callOnStream, type InjectedCall, injectSigned } from './internal-calls.js';
export { PipelineProbe } from './pipeline-probe.js';
