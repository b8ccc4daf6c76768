// Run as a process of its own. A cache that is made after loading also has the functions that loading calls.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleFiles, loadBundle } from '@toystore/service/launch';

const [, , project = ''] = process.argv;
writeFileSync(join(project, bundleFiles.codeCache), loadBundle(project).script.createCachedData());
