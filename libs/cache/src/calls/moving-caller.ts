import type { HttpResponse, HttpCall, HttpCaller } from './http-caller.js';

/** The address of a service: its base URL, and the name that signed calls use as their receiver. */
export interface ServiceAddress {
  readonly url: string;
  readonly receiver: string;
}

/** A client for a service that moves between processes. It looks up the service's current address before each call. */
export class MovingCaller implements HttpCaller {
  private present: { readonly url: string; readonly receiver: string; readonly caller: HttpCaller } | undefined;
  private closing: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly address: () => ServiceAddress,
    private readonly open: (address: ServiceAddress) => HttpCaller,
  ) {}

  call(call: HttpCall): Promise<HttpResponse> {
    const { url, receiver } = this.address();
    if (this.present?.url !== url || this.present.receiver !== receiver) {
      this.leave();
      this.present = { url, receiver, caller: this.open({ url, receiver }) };
    }
    return this.present.caller.call(call);
  }

  async close(): Promise<void> {
    this.leave();
    await this.closing;
  }

  private leave(): void {
    const left = this.present?.caller;
    this.present = undefined;
    if (left !== undefined) this.closing = Promise.all([this.closing, left.close()]);
  }
}
