// Jest needs a flag of Node.js to load ES modules. If Jest was started without it, this file restarts Jest with it.
const { spawnSync } = require('node:child_process');
const vm = require('node:vm');

// Nx also loads the Jest configuration, to infer its targets, and must not be restarted.
const isJest = /[\\/]jest(\.js)?$/.test(process.argv[1] ?? '');

if (isJest && vm.SourceTextModule === undefined) {
  const env = {
    ...process.env,
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --experimental-vm-modules --no-warnings`,
  };
  // The new process needs the inspector's port. An editor that attaches without this flag gives each process its own.
  if (/--inspect(-brk|-wait)?[= ]/.test([...process.execArgv, env.NODE_OPTIONS].join(' ')))
    require('node:inspector').close();
  const args = [...process.execArgv, ...process.argv.slice(1)];
  process.exit(spawnSync(process.execPath, args, { stdio: 'inherit', env }).status ?? 1);
}
