import { describe, expect, it } from '@jest/globals';

import type { HttpCall } from './http-caller.js';
import { MovingCaller, type ServiceAddress } from './moving-caller.js';

const call: HttpCall = { method: 'PUT', path: '/x', timeoutMs: 100 };

function moving(first: ServiceAddress) {
  const at = { address: first };
  const calls: string[] = [];
  const closed: string[] = [];
  const caller = new MovingCaller(
    () => at.address,
    ({ url, receiver }) => ({
      call: async ({ path }) => {
        calls.push(`${receiver} ${url}${path}`);
        return { status: 200, headers: {}, body: Buffer.alloc(0) };
      },
      close: async () => void closed.push(receiver),
    }),
  );
  return { at, caller, calls, closed };
}

describe('MovingCaller, an HTTP client whose target address can change', () => {
  it('calls the current address, and reuses its connections until the address changes', async () => {
    const { at, caller, calls, closed } = moving({ url: 'http://a', receiver: 'a' });

    await caller.call(call);
    await caller.call(call);
    at.address = { url: 'http://b', receiver: 'b' };
    await caller.call(call);

    expect(calls).toEqual(['a http://a/x', 'a http://a/x', 'b http://b/x']);
    expect(closed).toEqual(['a']);
  });

  it('closes the connections to all addresses when it is closed', async () => {
    const { at, caller, closed } = moving({ url: 'http://a', receiver: 'a' });
    await caller.call(call);
    at.address = { url: 'http://b', receiver: 'b' };
    await caller.call(call);

    await caller.close();

    expect(closed).toEqual(['a', 'b']);
  });
});
