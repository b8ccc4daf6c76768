export { callOnStream, type InjectedCall, type InjectedResponse, injectSigned } from './internal-calls.js';
export { PipelineProbe } from './pipeline-probe.js';
