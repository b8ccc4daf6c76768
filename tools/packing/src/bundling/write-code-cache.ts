// This script runs as a separate process. It creates the V8 code cache after loading the bundle, so that the cache
// includes the functions that run during loading.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleFiles, loadBundle } from '@toystore/service/launch';

const [, , project = ''] = process.argv;
writeFileSync(join(project, bundleFiles.codeCache), loadBundle(project).script.createCachedData());
