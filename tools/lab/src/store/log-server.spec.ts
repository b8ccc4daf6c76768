import { describe, expect, it } from '@jest/globals';
import { serverProblem } from './log-server.js';

describe('the connectivity check of the external log server (etcd or PostgreSQL)', () => {
  it('reports no problem if no server is configured', async () => {
    expect(await serverProblem({ ENGINE: '' })).toBeUndefined();
  });

  it.each([
    [{ ENGINE: 'etcd://127.0.0.1:1' }, /127\.0\.0\.1:1 does not respond: connect ECONNREFUSED/],
    [{ ENGINE: 'etcds://127.0.0.1:1', ENGINE_CA_FILE: '/nowhere/ca.pem' }, /ENGINE_CA_FILE.*[\\/]nowhere[\\/]ca\.pem/],
    [
      { ENGINE: 'postgres://127.0.0.1:1/shop', ENGINE_KEY_FILE: '/nowhere/key' },
      /ENGINE_KEY_FILE.*[\\/]nowhere[\\/]key/,
    ],
  ])('reports the unreachable address or the unreadable file, given the settings %j', async (env, problem) => {
    expect(await serverProblem(env)).toMatch(problem);
  });
});
