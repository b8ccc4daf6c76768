import type { RunReport } from '@toystore/report';
import type { SessionReport } from '../session/run-session.js';

type RunFacts = Pick<RunReport, 'prob' | 'clients' | 'requests' | 'cache' | 'latency' | 'course' | 'elapsedMs'>;

export function summarizeRun(facts: RunFacts, sessions: readonly SessionReport[]): RunReport {
  const total = (count: (session: SessionReport) => number): number =>
    sessions.reduce((sum, session) => sum + count(session), 0);
  return {
    prob: facts.prob,
    clients: facts.clients,
    requests: facts.requests,
    queries: total(({ queries }) => queries),
    notFound: total(({ notFound }) => notFound),
    failedQueries: total(({ failedQueries }) => failedQueries),
    ...(facts.cache && { cache: facts.cache }),
    orders: {
      wanted: total(({ wanted }) => wanted),
      soldOut: total(({ soldOut }) => soldOut),
      unseen: total(({ unseen }) => unseen),
      placed: total(({ placed }) => placed),
      refused: total(({ refused }) => refused),
      failed: total(({ failed }) => failed),
      unresolved: total(({ unresolved }) => unresolved),
      unknown: total(({ unknown }) => unknown ?? 0),
      resumed: total(({ resumed }) => resumed),
      unverified: total(({ unverified }) => unverified),
    },
    retries: total(({ retries }) => retries),
    mismatches: sessions.flatMap(({ mismatches }) => mismatches),
    wrongAnswers: sessions.flatMap(({ wrongAnswers }) => wrongAnswers),
    latency: facts.latency,
    course: facts.course,
    elapsedMs: facts.elapsedMs,
  };
}
