import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['nest/leader.module', 'jobs/page'], // the modules that an application imports
    ['jobs/nest/leader-jobs'], // the provider that passes a call to the jobs of a group
    ['nest', 'offline'], // assembly, decorators and routes; a group's state without a running member
    ['jobs'], // an extension of a group, of which nothing below knows
    ['nest/decorators/method-marks', 'nest/hosting/foreign-providers'], // metadata of providers
    ['directory', 'engines'], // callers outside the group; groups on PostgreSQL and etcd
    ['group'], // one member: drives the core, applies the log, serves as leader
    ['wire'], // calls, streams and signatures between processes
    ['log-store'], // the log on disk, and the port of a log on a server
    ['primitives'], // errors, the clock, what a member is
  ]),
];
