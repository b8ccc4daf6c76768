import type { Prng } from '@quorumkit/raft/testing';
import type { Probe } from './comparison.js';

/**
 * Returns requests for two URLs. Each differs in one header from the first request for its URL, and has a different
 * response.
 */
export function headerProbes(random: Prng): readonly Probe[] {
  const first = random.integer(1, 3);
  const second = ((first + random.integer(0, 1)) % 3) + 1;
  const [language, otherLanguage] = random.chance(0.5) ? (['en', 'de'] as const) : (['de', 'en'] as const);
  return [
    { path: '/readers/front-page', headers: { 'x-tenant': `${first}`, 'accept-language': language } },
    { path: '/readers/front-page', headers: { 'x-tenant': `${second}`, 'accept-language': language } },
    { path: '/readers/front-page', headers: { 'x-tenant': `${first}`, 'accept-language': otherLanguage } },
    { path: '/readers/profile', headers: { authorization: `Bearer ${first}` } },
    { path: '/readers/profile', headers: { authorization: `Bearer ${second}` } },
    { path: '/readers/profile', headers: { authorization: `Bearer ${first}`, 'x-act-as': `${second}` } },
  ];
}
