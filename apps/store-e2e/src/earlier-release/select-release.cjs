// Preloaded into each service of a store. It replaces the entry point with that of the release selected for the service.
const { existsSync, writeFileSync } = require('node:fs');
const Module = require('node:module');
const { basename, join } = require('node:path');

/** `EARLIER_RELEASE` is the folder in which `EarlierRelease` has installed the earlier release. */
const { EARLIER_RELEASE: folder = '', DATA_DIR: dataDir = '' } = process.env;
const run = join(folder, 'runs', basename(dataDir));
const { runMain } = Module;

// The tested release would skip its bundle if it saw this file among the options.
delete process.env.NODE_OPTIONS;

// A resolve hook would slow down every import. `runMain` is undocumented, but if Node.js stops calling it, the marker
// file stays empty and `EarlierRelease.upgrade` fails the test.
Module.runMain = (main) => {
  const [, app] = /\/apps\/(\w+)\/dist\/main\.js$/.exec(main) ?? [];
  if (app === undefined) return runMain(main);
  if (!existsSync(run)) return runMain(join(main, '../../bundle/main.js'));
  writeFileSync(run, 'loaded');
  return runMain(join(folder, 'release/apps', app, 'dist/main.js'));
};
