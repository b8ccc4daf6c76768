/** The abbreviations that `Intl` accepts as time zones, although they are not IANA names. */
const abbreviations = new Set(
  'ACT AET AGT ART AST BET BST CAT CNT CST CTT EAT ECT IET IST JST MIT NET NST PLT PNT PRT PST SST VST'.split(' '),
);
/** Where an abbreviation is in common use, if `Intl` selects another zone or an outdated name. */
const usualZones: Readonly<Record<string, string>> = {
  ART: 'America/Argentina/Buenos_Aires',
  AST: 'America/Halifax',
  BST: 'Europe/London',
  ECT: 'America/Guayaquil',
  IST: 'Asia/Kolkata',
  NST: 'America/St_Johns',
  SST: 'Pacific/Pago_Pago',
};

/**
 * Returns what an abbreviation such as `BST` means and what to use instead, or undefined for any other zone. Check only
 * new schedules with it, because a stored one must keep running.
 */
export function abbreviationProblem(zone: unknown): string | undefined {
  if (typeof zone !== 'string' || !abbreviations.has(zone.toUpperCase())) return undefined;
  const { timeZone } = new Intl.DateTimeFormat('en-US', { timeZone: zone }).resolvedOptions();
  return `timeZone '${zone}' is an abbreviation, which Node.js reads as ${timeZone}: use an IANA name, such as ${usualZones[zone.toUpperCase()] ?? timeZone}`;
}
