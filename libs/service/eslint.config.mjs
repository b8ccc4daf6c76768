import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['run', 'streams'], // start and shutdown; calls that come on a stream
    ['module'], // the Nest modules that an application imports
    ['http', 'faults', 'metrics'], // the hardened server; injected faults; Prometheus
    ['pages'], // files for browsers
    ['problem', 'health'], // error responses; readiness
    ['auth', 'config'], // signed calls; flags and environment
    ['log', 'launch', 'settings', 'interrupts'], // log lines; a program's bundle, settings files and Ctrl-C
  ]),
];
