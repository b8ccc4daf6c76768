// This script runs as a separate process. It creates the V8 code cache after loading the bundle, so that the cache
// includes the functions that run during loading.
import { join } from 'node:path';
import { bundleFiles, loadBundle, writeCodeCache } from '@toystore/service/launch';

const [, , project = ''] = process.argv;
writeCodeCache(join(project, bundleFiles.codeCache), loadBundle(project).script);
