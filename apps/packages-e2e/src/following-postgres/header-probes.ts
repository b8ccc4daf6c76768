import type { Prng } from '@quorumkit/raft/testing';
import type { Probe } from './comparison.js';

/**
 * Returns requests that test whether the cache distinguishes request headers. Each of two URLs gets a base request and
 * variants of it that differ in one header, and so must get a different response.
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
