import type { Claimant } from './log-record.js';

/** Returns a check that warns once of each schema with which another installation has led this member's group. */
export function otherSchemaCheck(
  own: string | undefined,
  warn: (message: string) => void,
): (leader?: Claimant) => void {
  const seen = new Set([own]);
  return (leader) => {
    if (leader?.schema === undefined || seen.has(leader.schema)) return;
    seen.add(leader.schema);
    warn(
      `this instance's URL selects the schema "${own}", but that of the leader ${leader.id} selects "${leader.schema}". ` +
        'They still form one group, in which only the leader runs jobs. If they are separate installations, give one of ' +
        `them its own tables, which start empty: postgres(url, { schema: 'quorumkit_${own}' })`,
    );
  };
}
