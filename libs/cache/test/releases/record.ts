// Runs every application on one version of the cache, and prints the observations as JSON.
// `apps/store-e2e/src/earlier-release/cache-comparison.ts` selects the version and compares the output.
import 'reflect-metadata';

import { Logger } from '@nestjs/common';

import { databaseExamples, examples } from './examples.js';
import { generated } from './generated.js';
import { databaseInteractions, interactions } from './interactions.js';
import { Session, type Script } from './session.js';

const [, , seed, caching, databaseUrl = ''] = process.argv;
const [isCached, hasDatabase] = [caching === 'cached', databaseUrl !== ''];
const scripts = { ...examples, ...interactions, ...(hasDatabase && { ...databaseExamples, ...databaseInteractions }) };
const named = Object.entries(scripts).map(([example, script]): Script => (session, url) => {
  session.where = { example };
  return script(session, url);
});

Logger.overrideLogger(false);
const observations: Session['observations'] = [];
for (const script of [...(isCached ? named : []), ...generated(Number(seed), { isCached, hasDatabase })])
  observations.push(...(await Session.record((session) => script(session, databaseUrl))));
process.stdout.write(JSON.stringify(observations), () => process.exit());
