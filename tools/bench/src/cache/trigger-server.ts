// Installs the cache's triggers on the tables in `TABLES`, and follows their writes until it is stopped.
import 'reflect-metadata';

import { CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import { setting } from '../harness/settings.js';
import { serve } from './serve.js';

const database = followPostgres(setting('DATABASE_URL'), { tables: setting('TABLES').split(','), install: true });
await serve(CoherentCacheModule.forRoot({ database }), []);
