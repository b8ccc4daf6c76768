import type { DiscoveryService } from '@nestjs/core';

/**
 * Reports classes with jobs that are provided by several modules. Nest instantiates a class once for each module that
 * lists it as a provider, and each instance would run the class's jobs. Instances under different tokens, or in a
 * dynamic module that is registered several times, are considered intentional.
 *
 * @param jobsOf - Returns the job names of an instance, if it is newly found and has jobs.
 */
export function duplicatedProviders(
  discovery: DiscoveryService,
  jobsOf: (instance: object) => readonly string[] | undefined,
): readonly string[] {
  const provided = discovery.getProviders().filter(({ token, metatype }) => token === metatype);
  const problems = new Set<string>();
  for (const { instance, metatype } of provided) {
    const jobs = jobsOf(instance as object);
    if (jobs === undefined) continue;
    const modules = new Set(provided.filter((other) => other.metatype === metatype).map(({ host }) => host?.metatype));
    if (modules.size === 1) continue;
    const names = [...modules].map((module) => module?.name).join(' and ');
    problems.add(
      `${jobs.join(', ')} would run ${modules.size} times, because ${names} each list ${metatype?.name} as a provider: list it in one module, and export it from there`,
    );
  }
  return [...problems];
}
