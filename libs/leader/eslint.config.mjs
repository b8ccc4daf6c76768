import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['nest'], // what an application touches: modules, decorators, routes
    ['directory', 'engines'], // callers outside the group; groups on PostgreSQL and etcd
    ['group'], // one member: drives the core, applies the log, serves as leader
    ['wire'], // calls, streams and signatures between processes
    ['log-store'], // the log on disk, and the port of a log on a server
    ['primitives'], // errors, the clock, what a member is
  ]),
];
