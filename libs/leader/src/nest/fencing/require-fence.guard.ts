import {
  type CanActivate,
  type ExecutionContext,
  Injectable,
  type OnModuleInit,
  SetMetadata,
  UseGuards,
  applyDecorators,
} from '@nestjs/common';
import { ModuleRef, ModulesContainer, Reflector } from '@nestjs/core';
import { ImplausibleFenceError, InvalidOptionsError, StaleFenceError } from '../../primitives/errors/leader-errors.js';
import { StorageFailedError } from '../../log-store/errors.js';
import { fenceHeader, parseFence } from './fence-header.js';
import { fenceStoreToken, groupFenceStoreToken } from './fence-store-token.js';
import type { FenceStore } from './fence-store.js';
import { problemException } from '../http/problem-details.js';
import { leaderErrorStatus } from '../../primitives/errors/leader-error-status.js';

const requireFenceMetadata = Symbol.for('@quorumkit/leader:require-fence');

/** The guard that `@RequireFence` applies. */
@Injectable()
export class FenceGuard implements CanActivate, OnModuleInit {
  private store!: FenceStore;

  constructor(
    private readonly reflector: Reflector,
    private readonly modules: ModuleRef,
    private readonly application: ModulesContainer,
  ) {}

  onModuleInit(): void {
    this.store = this.findStore();
  }

  async canActivate(context: ExecutionContext): Promise<boolean> {
    const { group } = this.reflector.getAllAndOverride<{ readonly group: string }>(requireFenceMetadata, [
      context.getHandler(),
      context.getClass(),
    ]);
    const value = context.switchToHttp().getRequest<{ readonly headers: Record<string, unknown> }>().headers[
      fenceHeader
    ];
    const fence = typeof value === 'string' ? parseFence(value) : undefined;
    if (fence === undefined || fence.group !== group) {
      throw problemException(400, `The header X-Fence: ${group};<term> is required; nothing was done.`);
    }
    try {
      await this.store.admit(fence);
    } catch (error) {
      if (error instanceof StorageFailedError)
        throw problemException(503, 'The fence could not be stored; nothing was done.', { code: error.code }, error);
      if (!(error instanceof ImplausibleFenceError || error instanceof StaleFenceError)) throw error;
      const { message, code, seenTerm } = error;
      throw problemException(leaderErrorStatus(error), message, { code, seenTerm }, error);
    }
    return true;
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

/**
 * Protects a controller or handler against calls from a former leader, by checking the fencing token in the `X-Fence`
 * header.
 *
 * - A request without a well-formed token of the group is rejected with 400.
 * - A request whose term is lower than the highest term seen is rejected with 412.
 * - A request whose term is implausibly far above the highest term seen is rejected with 400.
 *
 * **Authentication must run before this guard.** The guard trusts the term of every request that reaches it and
 * remembers it permanently. One unauthenticated request could therefore lock out every real leader until `fences.json`
 * is fixed manually. NestJS runs global guards first, then the controller's guards, and then the handler's. Guard
 * decorators on the same target run *from the bottom up*. Authenticate in an `APP_GUARD` or on the controller. If both
 * decorators are on one handler, put the authentication decorator below this one.
 *
 * A new term is stored durably before its request is served, so it survives a restart. It is stored in the directory of
 * `FencesModule`, in the data directory of the first group of `LeaderModule`, or on the server that stores that group's
 * log. An application with neither module does not start. If the term cannot be stored, the request is
 * rejected with 503 and the handler does not run.
 *
 * @param group - The name of the calling leader's group.
 */
export function RequireFence(group: string): ClassDecorator & MethodDecorator {
  return applyDecorators(SetMetadata(requireFenceMetadata, { group }), UseGuards(FenceGuard));
}
