/** A service's audit figures and its exported state, both taken at the same moment. */
export interface Capture<Audit> {
  readonly audit: Audit;
  readonly state: Uint8Array;
}

/** Encodes the body of `/audit/capture`: the figures as one line of JSON, followed by the state. */
export function encodeCapture({ audit, state }: Capture<object>): Uint8Array {
  return Buffer.concat([Buffer.from(`${JSON.stringify(audit)}\n`), state]);
}

export function decodeCapture(body: Buffer): Capture<unknown> {
  const end = body.indexOf('\n');
  return { audit: JSON.parse(body.toString('utf8', 0, end)), state: body.subarray(end + 1) };
}
