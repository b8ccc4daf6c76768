import { afterEach, beforeEach, jest } from '@jest/globals';
import { type TransportCall, UndiciTransport } from '@toystore/contracts';

/** Gives the lab's calls a minute in the enclosing tests, so that a starved CPU cannot make a fake process look silent. */
export function useLongDeadlines(): void {
  const { request } = UndiciTransport.prototype;
  beforeEach(() => {
    jest.spyOn(UndiciTransport.prototype, 'request').mockImplementation(function (
      this: UndiciTransport,
      call: TransportCall,
    ) {
      return request.call(this, { ...call, deadlineMs: 60_000 });
    });
  });
  afterEach(() => void jest.restoreAllMocks());
}
