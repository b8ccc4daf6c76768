// npm runs `prepare` after every installation in a checkout as well, where `npm start` and `npm test` build what they
// need. Only when npm makes a package of this folder, from a git URL or by `npm pack`, it names what it resolved.
import { execSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';

if (process.env.npm_package_resolved) {
  try {
    // npm keeps what the scripts of a package say to itself.
    appendFileSync('/dev/tty', '\nBuilding the toy store: about half a minute, this once …\n');
  } catch {
    // Nobody is watching.
  }
  execSync('node tools/workspace/build.mjs', { stdio: 'inherit' });
  execSync('node tools/packing/dist/main.js assemble', { stdio: 'inherit' });
}
