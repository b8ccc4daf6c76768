import { setTimeout as sleep } from 'node:timers/promises';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { TransportResponse, TransportCall } from '@toystore/contracts';
import { HmacAuthenticator, SERVICE_SETTINGS, type ServiceSettings } from '@toystore/service';
import { signFor } from '@toystore/service/testing';
import { StreamTransport } from '../calls/stream-transport.js';

export interface InjectedCall {
  readonly method: TransportCall['method'];
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly payload?: string | Buffer;
}

export type InjectedResponse = Awaited<ReturnType<NestFastifyApplication['inject']>>;

export function jsonPost(url: string, body: unknown, headers: InjectedCall['headers'] = {}): InjectedCall {
  const payload = JSON.stringify(body);
  return { method: 'POST', url, headers: { 'content-type': 'application/json', ...headers }, payload };
}

export function parsedResponse(response: InjectedResponse): { status: number; body: Record<string, unknown> } {
  return { status: response.statusCode, body: response.json() };
}

/** Injects an HTTP request into the application, signed with its own secret as if from another service. */
export async function injectSigned(app: NestFastifyApplication, call: InjectedCall): Promise<InjectedResponse> {
  const { method, url, headers, payload = '' } = call;
  const receiver = app.get<ServiceSettings>(SERVICE_SETTINGS).nodeId;
  const auth = app.get(HmacAuthenticator);
  const signature = signFor(auth, auth, { method, path: url, receiver, body: Buffer.from(payload) });
  return app.inject({ ...call, headers: { ...headers, ...signature } });
}

/** Sends one call to a listening application over a real `StreamTransport` connection, as the process `caller`. */
export async function callOnStream(app: NestFastifyApplication, call: InjectedCall): Promise<TransportResponse> {
  const transport = new StreamTransport({
    baseUrl: await app.getUrl(),
    receiver: app.get<ServiceSettings>(SERVICE_SETTINGS).nodeId,
    self: 'caller',
    deriveKey: app.get(HmacAuthenticator).calling.deriveKey,
    takes: () => true,
    http: {
      request: () => Promise.reject(new Error('The call did not use the stream.')),
      close: async () => undefined,
    },
  });
  try {
    const deadline = performance.now() + 30_000;
    while (!transport.isReady && performance.now() < deadline) await sleep(2);
    const { method, url, headers, payload } = call;
    return await transport.request({ method, path: url, headers, body: payload, deadlineMs: 30_000 });
  } finally {
    await transport.close();
  }
}
