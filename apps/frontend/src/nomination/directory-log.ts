import type { LeaderDirectoryOptions } from '@quorumkit/leader';
import { unreachable } from '@toystore/contracts';
import type { JsonLogger, LogLevel } from '@toystore/service';

type DirectoryEvent = Parameters<NonNullable<LeaderDirectoryOptions['trace']>>[0];

/** Returns a function that logs the events of leader discovery (`LeaderDirectory`), prefixed with `prefix`. */
export function logDirectoryEvents(logger: JsonLogger, prefix = 'election'): (event: DirectoryEvent) => void {
  let isLeaderDoubted = false;
  return (event) => {
    if (event.kind === 'memberFailed' && event.what === 'latency') {
      // The member is only slow, so the log does not call it failed. `why` names the member.
      logger.write('info', `${prefix}: ${event.why}`);
      return;
    }
    const { kind, ...facts } = event;
    logger.write(levelOf(event, { isLeaderDoubted }), `${prefix}: ${kind}`, facts);
    if (kind === 'doubted') isLeaderDoubted = true;
    if (kind === 'adopted') isLeaderDoubted = false;
  };
}

function levelOf(event: DirectoryEvent, { isLeaderDoubted }: { readonly isLeaderDoubted: boolean }): LogLevel {
  switch (event.kind) {
    case 'adopted':
    case 'membersLearned':
    case 'nominated':
    case 'nominationRefused':
      return 'info';
    case 'doubted':
      // Every request that fails at the leader emits this event, so only the first one for each leader is `info`.
      return isLeaderDoubted ? 'debug' : 'info';
    case 'waiting':
      // This event repeats for as long as there is no leader.
      return 'debug';
    case 'memberFailed':
      // `group` means that a member of another toy store responds at this address, which an operator has to correct.
      return event.what === 'group' ? 'error' : 'debug';
    default:
      return unreachable(event);
  }
}
