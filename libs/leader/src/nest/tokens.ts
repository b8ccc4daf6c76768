import { Inject } from '@nestjs/common';

// `Symbol.for` returns the same token for every call with the same group.
const token = (what: string, group: string | undefined): symbol =>
  Symbol.for(`@quorumkit/leader:${what}:${group ?? ''}`);

/** Returns the injection token of a group's `Election`. Omit `group` if only one group is configured. */
export function electionToken(group?: string): symbol {
  return token('election', group);
}

/** Returns the injection token of a group's `ReplicatedLog`. Omit `group` if only one group is configured. */
export function replicatedLogToken(group?: string): symbol {
  return token('log', group);
}

/** Returns the injection token of a group's `Membership`. Omit `group` if only one group is configured. */
export function membershipToken(group?: string): symbol {
  return token('membership', group);
}

/**
 * Returns the injection token of a group's `LeaderDirectory`. Without `group`, it returns the token of a directory that
 * was registered by `LeaderDirectoryModule.forRootAsync` without a `group`.
 */
export function leaderDirectoryToken(group?: string): symbol {
  return token('directory', group);
}

/**
 * Injects a group's `Election` into a constructor parameter or a property.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export const InjectElection = (group?: string): ParameterDecorator & PropertyDecorator => Inject(electionToken(group));

/** The key of the class metadata that lists the groups whose logs are injected into the class. */
export const logUserMetadata = Symbol.for('@quorumkit/leader:log-user');

/**
 * Injects a group's `ReplicatedLog` into a constructor parameter or a property. The group must have a provider
 * decorated with `@ReplicatedStateMachine`, or the application fails to start with an `InvalidOptionsError`.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export const InjectReplicatedLog =
  (group?: string): ParameterDecorator & PropertyDecorator =>
  (target: object, property: string | symbol | undefined, position?: number): void => {
    const type = typeof target === 'function' ? target : target.constructor;
    const before = (Reflect.getMetadata(logUserMetadata, type) ?? []) as readonly (string | undefined)[];
    Reflect.defineMetadata(logUserMetadata, [...before, group], type);
    Inject(replicatedLogToken(group))(target, property as string, position as number);
  };
/**
 * Injects a group's `Membership` into a constructor parameter or a property.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export const InjectMembership = (group?: string): ParameterDecorator & PropertyDecorator =>
  Inject(membershipToken(group));
/**
 * Injects the `LeaderDirectory` of a group into a constructor parameter or a property.
 *
 * @param group - The `group` that was passed to `LeaderDirectoryModule`. You can omit it if the application has only
 * one directory.
 */
export const InjectLeaderDirectory = (group?: string): ParameterDecorator & PropertyDecorator =>
  Inject(leaderDirectoryToken(group));
