import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Capture,
  CatalogAudit,
  catalogRoutes,
  decodeCapture,
  OrderAudit,
  orderRoutes,
  parseResponse,
  SettingsAudit,
  type TransportCall,
} from '@toystore/contracts';
import { LabError, messageOf } from '../lab-error.js';
import type { ServicePeer } from '../observation/service-peers.js';
import { exportError } from './export-error.js';
import { type ExportedSettings, validSettings } from './exported-settings.js';
import type { StoreFile } from './store-file.js';

/** The order replica and the catalog from which a running store is read. */
export interface SourceMembers {
  readonly orders: ServicePeer;
  readonly catalog: ServicePeer;
}

/** A consistent snapshot of the store's complete state. */
interface StoreCapture {
  readonly orders: Capture<OrderAudit>;
  readonly catalog: Capture<CatalogAudit>;
}

const downloadDeadlineMs = 3_600_000;
/** The deadline for a request with a short response. It may have to wait for the captures of other exports. */
const requestDeadlineMs = 30_000;
const attemptsMax = 3;
/** Lets the waiting orders through before they are paused again. A random part separates concurrent exports. */
const retryDelayMs = 1_000;

/** Reads a consistent state from the two leaders. Orders are paused while it is captured, but not for its download. */
export async function captureStore(leaders: SourceMembers): Promise<StoreCapture> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await withHold(leaders, captureAndRelease).catch((error: unknown) => {
        if (statusOf(error) !== 404) throw error;
        return withHold(leaders, downloadAndRelease);
      });
    } catch (error) {
      // In a large store, the captures of concurrent exports can outlast this export's hold.
      if (statusOf(error) !== 409 || attempt === attemptsMax) throw error;
      await sleep(retryDelayMs * (1 + Math.random()));
    }
  }
}

/** Pauses orders and calls `read`, which ends the hold unless it fails. `query` identifies the hold. */
async function withHold(
  leaders: SourceMembers,
  read: (leaders: SourceMembers, query: string) => Promise<StoreCapture>,
): Promise<StoreCapture> {
  const query = `?id=${randomUUID()}`;
  await request(leaders.orders, 'POST', orderRoutes.hold + query);
  try {
    return await read(leaders, query);
  } catch (error) {
    // If this request fails too, the hold has ended or will expire.
    await request(leaders.orders, 'DELETE', orderRoutes.hold + query).catch(() => undefined);
    throw error;
  }
}

async function captureAndRelease({ orders, catalog }: SourceMembers, query: string): Promise<StoreCapture> {
  await request(catalog, 'POST', catalogRoutes.auditCapture + query);
  const [ofOrders, ofCatalog] = await Promise.all([
    request(orders, 'POST', orderRoutes.auditCapture + query, downloadDeadlineMs).then(decodeCapture),
    request(catalog, 'DELETE', catalogRoutes.auditCapture + query, downloadDeadlineMs).then(decodeCapture),
  ]);
  return {
    orders: { ...ofOrders, audit: parsed(OrderAudit, ofOrders.audit) },
    catalog: { ...ofCatalog, audit: parsed(CatalogAudit, ofCatalog.audit) },
  };
}

/** The services of earlier releases cannot capture their state, so it is downloaded during the hold. */
async function downloadAndRelease(leaders: SourceMembers, query: string): Promise<StoreCapture> {
  const [orders, catalog] = await Promise.all([
    getJson(leaders.orders, orderRoutes.audit, OrderAudit),
    getJson(leaders.catalog, catalogRoutes.audit, CatalogAudit),
  ]);
  const states = await readStates(leaders);
  await request(leaders.orders, 'DELETE', orderRoutes.hold + query);
  return { orders: { audit: orders, state: states.orders }, catalog: { audit: catalog, state: states.catalog } };
}

/** The orders are read first, so that the catalog's state contains the sale of each of them. */
export async function readStates({ orders, catalog }: SourceMembers): Promise<StoreFile['states']> {
  return {
    orders: await request(orders, 'GET', orderRoutes.auditState, downloadDeadlineMs),
    catalog: await request(catalog, 'GET', catalogRoutes.auditState, downloadDeadlineMs),
  };
}

/** Returns a catalog's settings, or none if its release does not report them. */
export async function readSettings(catalog: ServicePeer): Promise<ExportedSettings> {
  try {
    return validSettings(await getJson(catalog, catalogRoutes.auditSettings, SettingsAudit));
  } catch (error) {
    if (statusOf(error) === 404) return {};
    throw error;
  }
}

async function getJson<T extends object>(peer: ServicePeer, path: string, type: new () => T): Promise<T> {
  return parsed(type, JSON.parse((await request(peer, 'GET', path)).toString('utf8')));
}

function parsed<T extends object>(type: new () => T, value: unknown): T {
  const result = parseResponse(type, value);
  if (!result.ok) throw exportError(`a service sent an invalid ${type.name}. Use the lab of the store's release.`);
  return result.value;
}

async function request(
  { internal, spec }: ServicePeer,
  method: TransportCall['method'],
  path: string,
  deadlineMs = requestDeadlineMs,
): Promise<Buffer> {
  const { status, body } = await internal.request({ method, path, deadlineMs }).catch((cause: unknown) => {
    throw exportError(`the request to ${spec.name} failed: ${messageOf(cause)}`, cause);
  });
  if (status < 300) return body;
  throw exportError(`${spec.name} responded with ${status}: ${body.toString('utf8', 0, 500)}`, { status });
}

/** Returns the HTTP status with which `request` has failed. */
function statusOf(error: unknown): number | undefined {
  return error instanceof LabError ? (error.cause as { status?: number } | undefined)?.status : undefined;
}
