import { originIn } from './group-origin.js';
import type { OtherGroup } from './peer-identities.js';

/**
 * Returns the log message about contact with another group. Both sides log the same text, because only the operator can
 * know which side has the wrong address.
 */
export function describeOtherGroup({ peer, url, theirs, own, advice }: OtherGroup, self: string): string {
  const name = (id: string | undefined): string => (id === undefined ? 'a group that has no id yet' : `group ${id}`);
  const usualAdvice = [theirs, own].some((id) => originIn(id ?? '') !== undefined)
    ? 'A group whose id starts with "import-" was created from an export. All of its members must import the same file ' +
      'and be started, and members from before the import must stay off. Otherwise, one of the two has a wrong address among its members.'
    : 'One of the two has a wrong address among its members: correct it there and restart that process.';
  return (
    `ANOTHER GROUP: ${peer}${url === undefined ? '' : ` at ${url}`} belongs to ${name(theirs)}, this is ${self} of ${name(own)}. ` +
    `They reject each other’s messages, and no data was exchanged. ${advice ?? usualAdvice}`
  );
}
