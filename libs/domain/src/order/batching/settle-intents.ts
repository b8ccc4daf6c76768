import type { IntentOutcome, OutcomesCommand } from '../ledger/legacy/intent-commands.js';
import type { CatalogCall, LeaderTerm } from './leader-term.js';

/**
 * Settles the intents that are still open in a log of release 0.1.0. No new intents are written.
 *
 * That release logged an order as an intent before it called the catalog. The catalog debits the stock only once per
 * intent id, so this function can safely send each debit, possibly for the second time, and commit the result. It
 * resolves when no intent is open or the term is over.
 */
export async function settleIntents(term: LeaderTerm): Promise<void> {
  const { ledger, options, logger } = term.ports;
  if (ledger.legacy.openCount > 0)
    logger.log(`Term ${term.number} begins with ${ledger.legacy.openCount} open intents; they are rolled forward.`);
  while (ledger.legacy.openCount > 0 && !term.isOver) {
    const command = await term.tryCall((call) => debitOldest(term, call), options.timeoutMs);
    if (command === false) await term.pause();
    else await term.commit(command, `${command.outcomes.length} outcomes`);
  }
}

async function debitOldest(term: LeaderTerm, call: CatalogCall): Promise<OutcomesCommand | false> {
  const { catalog, ledger, options, logger } = term.ports;
  const debits = ledger.legacy
    .openIntents()
    .slice(0, options.batchMax)
    .map(({ intent, name, quantity }) => ({ intent, name, quantity }));
  const reply = await catalog.debit({ term: term.number, settledThrough: ledger.legacy.settledThrough, debits }, call);
  if (reply.kind !== 'results') return term.failAttempt(reply);

  const outcomes: IntentOutcome[] = [];
  for (const { intent, outcome } of reply.results) {
    if (outcome !== 'settled') outcomes.push({ intent, result: outcome });
  }
  if (outcomes.length > 0) return { kind: 'outcomes', outcomes, version: reply.version };
  logger.error(
    `The catalog reports the open intents ${debits.map(({ intent }) => intent).join(', ')} as settled: its state comes from a different order log. The intents remain open.`,
  );
  return false;
}
