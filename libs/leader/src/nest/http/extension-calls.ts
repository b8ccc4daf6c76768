import { HttpException } from '@nestjs/common';
import { LeaderError } from '../../primitives/errors/leader-errors.js';
import type { LeaderGroups } from '../hosting/leader-groups.js';
import { withHttpErrors } from './leader-error-response.js';
import { groupNamedIn } from './member-call.js';
import { openReplicaOf } from './observer-handlers.js';
import { requestedGroup } from './requests.js';

/** Passes a call to the handler that the group's extension has registered (see `ExtensionCalls`). */
export function callExtension(groups: LeaderGroups, name: string, body: unknown): Promise<unknown> {
  return withHttpErrors(() => {
    const { extension } = openReplicaOf(requestedGroup(groups, groupNamedIn(undefined, body)));
    const result = extension.calls?.[name]?.(body);
    if (!Array.isArray(result)) return result;
    return Promise.all(result.map((item: unknown) => withHttpErrors(() => item).catch(problemIn)));
  });
}

function problemIn(error: unknown): object {
  if (!(error instanceof HttpException && error.cause instanceof LeaderError)) throw error;
  return error.getResponse() as object;
}
