import { describe, expect, it } from '@jest/globals';
import { retrySharingViolations } from './sharing-violations.js';

/** An operation that fails with each of the codes in turn, and then succeeds. */
function failingWith(...codes: string[]): () => Promise<void> {
  return () => {
    const code = codes.shift();
    return code === undefined ? Promise.resolve() : Promise.reject(Object.assign(new Error(code), { code }));
  };
}

describe('retrySharingViolations', () => {
  it('retries on Windows until the file is no longer in use', async () => {
    await expect(retrySharingViolations(failingWith('EPERM', 'EBUSY'), 'win32')).resolves.toBeUndefined();
  });

  it.each([
    ['ENOENT', 'win32'],
    ['EPERM', 'linux'],
  ] as const)(
    'does not retry an error that is not a Windows file sharing violation: %s on %s',
    async (code, platform) => {
      await expect(retrySharingViolations(failingWith(code), platform)).rejects.toThrow(code);
    },
  );
});
