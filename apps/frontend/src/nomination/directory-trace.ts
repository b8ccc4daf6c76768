import type { LeaderDirectoryOptions } from '@quorumkit/leader';
import type { JsonLogger, LogLevel } from '@toystore/service';

type DirectoryEvent = Parameters<NonNullable<LeaderDirectoryOptions['trace']>>[0];

/** The log level of each event. Events that occur frequently while there is no leader are logged at `debug`. */
const levels: Readonly<Record<DirectoryEvent['kind'], LogLevel>> = {
  adopted: 'info',
  doubted: 'info',
  membersLearned: 'info',
  nominated: 'info',
  nominationRefused: 'info',
  waiting: 'debug',
  memberFailed: 'debug',
};

/**
 * Returns a function that logs the events of leader discovery (`LeaderDirectory`), prefixed with `group`. Every request
 * that fails at the leader emits a `doubted` event, so only the first one for each leader is logged at `info`.
 */
export function traceTo(logger: JsonLogger, group = 'election'): (event: DirectoryEvent) => void {
  let isDoubted = false;
  return (event) => {
    const { kind, ...facts } = event;
    const isRepeated = kind === 'doubted' && isDoubted;
    if (kind === 'doubted') isDoubted = true;
    if (kind === 'adopted') isDoubted = false;
    // A member of another toy store responds at this address. That is logged as an error, because an operator has to
    // correct it.
    const isOtherGroup = kind === 'memberFailed' && event.what === 'group';
    if (kind === 'memberFailed' && event.what === 'latency') return logger.write('info', `${group}: ${event.why}`);
    const level = isOtherGroup ? 'error' : isRepeated ? 'debug' : levels[kind];
    logger.write(level, `${group}: ${kind}`, facts);
  };
}
