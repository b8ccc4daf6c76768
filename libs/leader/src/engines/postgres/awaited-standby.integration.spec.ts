import { describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { postgres } from './index.js';

(hasPostgres ? describe : describe.skip)(
  'PostgreSQL whose commits wait for a missing synchronous standby [needs a POSIX shell]',
  () => {
    it('is distinguished from an unresponsive server, and the error names the missing standby', async () => {
      const server = await startPostgres();
      const log = postgres(server.url, { callMs: 10_000 }).open('orders');
      await log.open();
      await server.restart(['-c', 'synchronous_standby_names=db2']);
      // This call fails, because the restart has closed its connection.
      await log.append(1, 'genesis', 's1', Buffer.from('x')).catch(() => undefined);

      const rejection = log.append(1, 'genesis', 's1', Buffer.from('x'));

      await expect(rejection).rejects.toThrow("synchronous_standby_names is 'db2', and no standby is connected");
      await log.close();
      await server.dispose();
    });
  },
);
