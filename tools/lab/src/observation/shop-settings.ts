import { catalogRoutes, frontendRoutes, parseResponse, SettingsAudit } from '@toystore/contracts';
import type { ServicePeer } from './service-peers.js';

const deadlineMs = 2_000;

/** The settings of each catalog and frontend that has reported them, by process name. */
export type ReportedSettings = ReadonlyMap<string, SettingsAudit>;

/** A setting that is not equal on all processes. */
export interface SettingDifference {
  readonly setting: string;
  /** Each value, with the processes that have it. The most common value is first. */
  readonly values: readonly { readonly value: string; readonly names: readonly string[] }[];
}

const comparedSettings: Readonly<Record<string, (settings: SettingsAudit) => string | undefined>> = {
  CURRENCY: ({ currency }) => currency,
  RESTOCK: ({ isRestocking }) => (isRestocking === undefined ? undefined : isRestocking ? 'on' : 'off'),
  RESTOCK_INTERVAL_MS: ({ restockIntervalMs }) => restockIntervalMs?.toString(),
  RESTOCK_LEVEL: ({ restockLevel }) => restockLevel?.toString(),
  TOYS_CSV: ({ toyList }) => toyList,
};

/** Queries catalogs and frontends. Omits those that do not respond with their settings. Never rejects. */
export async function querySettings(peers: readonly ServicePeer[]): Promise<ReportedSettings> {
  const responses = await Promise.all(peers.map(async (peer) => [peer.spec.name, await settingsOf(peer)] as const));
  return new Map(responses.flatMap(([name, settings]) => (settings === undefined ? [] : [[name, settings] as const])));
}

export function findDifferences(reported: ReportedSettings): { readonly differences?: readonly SettingDifference[] } {
  const differences = Object.entries(comparedSettings)
    .map(([setting, read]) => ({ setting, values: valuesOf(reported, read) }))
    .filter(({ values }) => values.length > 1);
  return differences.length === 0 ? {} : { differences };
}

/** Returns the currency that most shoppers see. The catalogs' currency counts only if no frontend has reported one. */
export function prevailingCurrency(reported: ReportedSettings): string | undefined {
  const [ofFrontends] = valuesOf(reported, ({ currency, port }) => (port === undefined ? undefined : currency));
  return (ofFrontends ?? valuesOf(reported, ({ currency }) => currency)[0])?.value;
}

export function differenceLines(differences: readonly SettingDifference[]): readonly string[] {
  if (differences.length === 0) return [];
  const lines = differences.map(({ setting, values }) => {
    const found = values.map(({ value, names }) => `${value} (${names.join(', ')})`).join('; ');
    return setting === 'TOYS_CSV'
      ? `The toy list (TOYS_CSV, with its encoding and options) differs: ${found}. The store has loaded only the list of its first leading catalog. The command toys export shows its toys.`
      : `${setting} differs: ${found}.`;
  });
  return [...lines, 'Give all machines the same settings, and restart the changed processes one at a time.'];
}

function valuesOf(
  reported: ReportedSettings,
  read: (settings: SettingsAudit) => string | undefined,
): SettingDifference['values'] {
  const namesByValue = new Map<string, string[]>();
  for (const [name, settings] of reported) {
    const value = read(settings);
    if (value !== undefined) namesByValue.getOrInsert(value, []).push(name);
  }
  return [...namesByValue].map(([value, names]) => ({ value, names })).sort((a, b) => b.names.length - a.names.length);
}

async function settingsOf({ spec, internal }: ServicePeer): Promise<SettingsAudit | undefined> {
  try {
    const path = spec.kind === 'frontend' ? frontendRoutes.auditSettings : catalogRoutes.auditSettings;
    const { status, body } = await internal.request({ method: 'GET', path, deadlineMs });
    if (status !== 200) return undefined;
    const parsed = parseResponse(SettingsAudit, JSON.parse(body.toString('utf8')));
    return parsed.ok ? parsed.value : undefined;
  } catch {
    // The state of a process already shows that it does not respond.
    return undefined;
  }
}
