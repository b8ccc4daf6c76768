import {
  type CallHandler,
  type CanActivate,
  type ExecutionContext,
  Injectable,
  type NestInterceptor,
  type OnModuleInit,
  SetMetadata,
  UseGuards,
  UseInterceptors,
  applyDecorators,
} from '@nestjs/common';
import { ModuleRef, ModulesContainer, Reflector } from '@nestjs/core';
import type { Observable } from 'rxjs';
import type { Fence } from '../../group/election/election.js';
import { ImplausibleFenceError, InvalidOptionsError, StaleFenceError } from '../../primitives/errors/leader-errors.js';
import { StorageFailedError } from '../../log-store/errors.js';
import { fenceHeader, parseFence } from './fence-header.js';
import { fenceStoreToken, groupFenceStoreToken } from './fence-store-token.js';
import type { FenceStore } from './fence-store.js';
import { problemException } from '../http/problem-details.js';
import { leaderErrorStatus } from '../../primitives/errors/leader-error-status.js';

const requireFenceMetadata = Symbol.for('@quorumkit/leader:require-fence');

/**
 * The guard and the interceptor that `@RequireFence` applies. Only the interceptor stores a term, because a guard cannot
 * know whether a later guard rejects the request.
 */
@Injectable()
export class FenceGuard implements CanActivate, NestInterceptor, OnModuleInit {
  private store!: FenceStore;

  constructor(
    private readonly reflector: Reflector,
    private readonly modules: ModuleRef,
    private readonly application: ModulesContainer,
  ) {}

  onModuleInit(): void {
    this.store = this.findStore();
  }

  canActivate(context: ExecutionContext): boolean {
    const { group, term } = this.fenceOf(context);
    const highest = this.store.highest(group);
    if (term < highest) throw rejectionOf(new StaleFenceError(group, term, highest));
    return true;
  }

  async intercept(context: ExecutionContext, next: CallHandler): Promise<Observable<unknown>> {
    try {
      await this.store.admit(this.fenceOf(context));
    } catch (error) {
      throw rejectionOf(error);
    }
    return next.handle();
  }

  private fenceOf(context: ExecutionContext): Fence {
    const { group } = this.reflector.getAllAndOverride<{ readonly group: string }>(requireFenceMetadata, [
      context.getHandler(),
      context.getClass(),
    ]);
    const { headers } = context.switchToHttp().getRequest<{ readonly headers: Record<string, unknown> }>();
    const value = headers[fenceHeader];
    const fence = typeof value === 'string' ? parseFence(value) : undefined;
    if (fence?.group === group) return fence;
    throw problemException(400, `The header X-Fence: ${group};<term> is required; nothing was done.`);
  }

  /** Searches the whole application, so that the modules that use the guard need no imports. */
  private findStore(): FenceStore {
    const modules = [...this.application.values()];
    const token = [fenceStoreToken, groupFenceStoreToken].find((each) =>
      modules.some(({ providers }) => providers.has(each)),
    );
    if (token !== undefined) return this.modules.get<FenceStore>(token, { strict: false });
    throw new InvalidOptionsError('@RequireFence', [
      "it has nowhere to store the highest term, so a restart would admit a former leader. Import FencesModule.forRoot({ dataDir: './data' }), or in a test FencesModule.forRoot({ dataDir: 'memory' })",
    ]);
  }
}

function rejectionOf(error: unknown): unknown {
  if (error instanceof StorageFailedError)
    return problemException(503, 'The fence could not be stored; nothing was done.', { code: error.code }, error);
  if (!(error instanceof ImplausibleFenceError || error instanceof StaleFenceError)) return error;
  const { message, code, seenTerm } = error;
  return problemException(leaderErrorStatus(error), message, { code, seenTerm }, error);
}

/**
 * Protects a controller or handler against calls from a former leader, by checking the fencing token in the `X-Fence`
 * header.
 *
 * - A request without a well-formed token of the group is rejected with 400.
 * - A request whose term is lower than the highest term seen is rejected with 412.
 * - A request whose term is implausibly far above the highest term seen is rejected with 400.
 *
 * **Authenticate the callers with a guard.** The term of each request that all guards admit is remembered permanently,
 * so on an open route, one request could lock out every real leader.
 *
 * A new term is stored durably before its request is served, so it survives a restart. It is stored in the directory of
 * `FencesModule`, in the data directory of the first group of `LeaderModule`, or on the server that stores that group's
 * log. An application with neither module does not start. If the term cannot be stored, the request is
 * rejected with 503 and the handler does not run.
 *
 * @param group - The name of the calling leader's group.
 */
export function RequireFence(group: string): ClassDecorator & MethodDecorator {
  return applyDecorators(
    SetMetadata(requireFenceMetadata, { group }),
    UseGuards(FenceGuard),
    UseInterceptors(FenceGuard),
  );
}
