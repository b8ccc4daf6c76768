// This script runs as a separate process, because the bundler's native code rejects objects from Jest's `vm` context.
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { build, type Plugin } from 'rolldown';
import { packageResolution, withoutSideEffects } from './package-resolution.js';

const [, , input = '', file = '', release = ''] = process.argv;

const packagesOfRelease: Plugin = {
  name: 'packages-of-release',
  resolveId: {
    filter: { id: /^@quorumkit\// },
    handler(name) {
      return this.resolve(name, join(release, 'program.js'));
    },
  },
};

// Another test file may be starting the same program, and must never read a partly written bundle.
const partial = `${file}.${process.pid}`;
await build({
  input,
  platform: 'node',
  tsconfig: false,
  treeshake: { moduleSideEffects: [{ test: withoutSideEffects, sideEffects: false }] },
  plugins: [release !== '' && packagesOfRelease, packageResolution(new Set(['@nestjs/platform-express']))],
  output: { file: partial, codeSplitting: false, keepNames: true, comments: false },
});
await rename(partial, file);
