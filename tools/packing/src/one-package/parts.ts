import type { WorkspacePackage } from '../workspace-package.js';

/** The programs behind the commands `toystore` and `toystore-client`, and the published libraries. */
const rootPackages = [
  ...['@toystore/lab', '@toystore/catalog', '@toystore/order', '@toystore/frontend', '@toystore/client'],
  ...['@quorumkit/leader', '@quorumkit/cache', '@quorumkit/raft'],
];

/** Returns the workspace projects to bundle into one npm package: `rootPackages` and all that they depend on. */
export function partsOf(packages: ReadonlyMap<string, WorkspacePackage>): readonly WorkspacePackage[] {
  const found = new Set<WorkspacePackage>();
  const visit = (name: string): void => {
    const part = packages.get(name);
    if (part === undefined || found.has(part)) return;
    found.add(part);
    Object.keys(part.manifest.dependencies ?? {}).forEach(visit);
  };
  rootPackages.forEach(visit);
  return [...found];
}

/** Returns the third-party runtime dependencies of these projects, each with all the version ranges declared for it. */
export function thirdPartyOf(parts: readonly WorkspacePackage[]): ReadonlyMap<string, ReadonlySet<string>> {
  const own = new Set(parts.map(({ manifest }) => manifest.name));
  const ranges = new Map<string, Set<string>>();
  for (const { manifest } of parts) {
    const peers = Object.entries(manifest.peerDependencies ?? {}).filter(
      ([name]) => manifest.peerDependenciesMeta?.[name]?.optional !== true,
    );
    for (const [name, range] of [...peers, ...Object.entries(manifest.dependencies ?? {})]) {
      if (own.has(name)) continue;
      ranges.set(name, (ranges.get(name) ?? new Set()).add(range));
    }
  }
  return ranges;
}
