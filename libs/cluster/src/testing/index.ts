export {
  callOnStream,
  type InjectedCall,
  type InjectedResponse,
  injectSigned,
  jsonPost,
  parsedResponse,
} from './internal-calls.js';
export { PipelineProbe } from './pipeline-probe.js';
