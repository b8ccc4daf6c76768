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
      return await captureDuringHold(leaders);
    } catch (error) {
      // In a large store, the captures of concurrent exports can outlast this export's hold.
      if (statusOf(error) !== 409 || attempt === attemptsMax) throw error;
      await sleep(retryDelayMs * (1 + Math.random()));
    }
  }
}

async function captureDuringHold(leaders: SourceMembers): Promise<StoreCapture> {
  const query = `?id=${randomUUID()}`;
  await request(leaders.orders, 'POST', orderRoutes.hold + query);
  try {
    return await captureAndRelease(leaders, query);
  } catch (error) {
    // If this request fails too, the hold has ended or will expire.
    await request(leaders.orders, 'DELETE', orderRoutes.hold + query).catch(() => undefined);
    throw error;
  }
}

/** `query` identifies the hold, which ends with the capture of the orders. */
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

/** The orders are read first, so that the catalog's state contains the sale of each of them. */
export async function readStates({ orders, catalog }: SourceMembers): Promise<StoreFile['states']> {
  return {
    orders: await request(orders, 'GET', orderRoutes.auditState, downloadDeadlineMs),
    catalog: await request(catalog, 'GET', catalogRoutes.auditState, downloadDeadlineMs),
  };
}

export async function readSettings(catalog: ServicePeer): Promise<ExportedSettings> {
  const body = await request(catalog, 'GET', catalogRoutes.auditSettings);
  return validSettings(parsed(SettingsAudit, JSON.parse(body.toString('utf8'))));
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
  if (status === 404)
    throw exportError(`${spec.name} lacks a route that this lab needs. Use the lab of the store's release.`);
  throw exportError(`${spec.name} responded with ${status}: ${body.toString('utf8', 0, 500)}`, { status });
}

/** Returns the HTTP status with which `request` has failed. */
function statusOf(error: unknown): number | undefined {
  return error instanceof LabError ? (error.cause as { status?: number } | undefined)?.status : undefined;
}
