import type { OtherGroup } from './peer-identities.js';

/**
 * Returns the log message about contact with another group. Both sides log the same text, because only the operator can
 * know which side has the wrong address.
 */
export function describeOtherGroup({ peer, url, theirs, own }: OtherGroup, self: string): string {
  const name = (id: string | undefined): string => (id === undefined ? 'a group that has no id yet' : `group ${id}`);
  return (
    `ANOTHER GROUP: ${peer}${url === undefined ? '' : ` at ${url}`} belongs to ${name(theirs)}, this is ${self} of ${name(own)}. ` +
    'They reject each other’s messages, and no data was exchanged. One of the two has a wrong address among its members: ' +
    'correct it there and restart that process.'
  );
}
