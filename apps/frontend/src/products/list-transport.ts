import { AxiosTransport, type HttpTransport, type TransportOptions } from '@toystore/contracts';

const connections = 2;

/** Lists are read by one call at a time, where Nest's own client is fast enough. It is loaded for the first list. */
export function listTransportTo(peer: TransportOptions): HttpTransport {
  let opened: Promise<HttpTransport> | undefined;
  const open = async (): Promise<HttpTransport> => {
    const { HttpService } = await import('@nestjs/axios');
    return new AxiosTransport(new HttpService(), { ...peer, connections });
  };
  return {
    request: async (call) => (await (opened ??= open())).request(call),
    close: async () => (await opened)?.close(),
  };
}
