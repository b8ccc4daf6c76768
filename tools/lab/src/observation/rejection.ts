import type { ServiceStatus } from './status-report.js';

/** Why a process rejected the lab's signed request. `unexplained` is a 401 without a reason, such as a proxy's. */
export type Rejection = 'wrong-secret' | 'wrong-address' | 'unexplained';

const explanations: Readonly<Record<Rejection, string>> = {
  'wrong-secret': 'rejected this secret. Use the CLUSTER_SECRET or CLUSTER_SECRET_FILE that the store was started with',
  'wrong-address':
    'another process responds at this address. Check the ids and addresses in MEMBERS, CATALOG_MEMBERS and CATALOG_URL',
  unexplained: 'rejected the request (401) without a known reason. Check the secret and any proxy in between',
};

/** Returns one line for each reason why processes rejected the lab's signed request, naming those processes. */
export function rejectionLines(services: readonly ServiceStatus[]): readonly string[] {
  return Object.entries(explanations).flatMap(([reason, explanation]) =>
    lineFor(
      services.filter(({ rejection }) => rejection === reason),
      explanation,
    ),
  );
}

export function unreachableLines(services: readonly ServiceStatus[]): readonly string[] {
  return lineFor(
    services.filter(({ state }) => state === 'silent'),
    'unreachable from this machine',
  );
}

function lineFor(services: readonly ServiceStatus[], finding: string): readonly string[] {
  return services.length === 0 ? [] : [`${services.map(({ name }) => name).join(', ')}: ${finding}.`];
}
