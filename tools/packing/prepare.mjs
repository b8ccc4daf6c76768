// npm also runs `prepare` after every installation in a checkout, where no build is needed yet. It sets the variable
// that is checked below only when it packs this folder, from a git URL or with `npm pack`.
import { execSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';

if (process.env.npm_package_resolved) {
  try {
    // npm hides the output of a dependency's scripts, so the notice is written to the terminal directly.
    appendFileSync('/dev/tty', '\nBuilding the toy store: about half a minute, this once …\n');
  } catch {
    // There is no terminal.
  }
  execSync('node tools/workspace/build.mjs', { stdio: 'inherit' });
  execSync('node tools/packing/dist/main.js assemble', { stdio: 'inherit' });
}
