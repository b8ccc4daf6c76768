import { expect, it } from '@jest/globals';
import { transformFileSync } from '@swc/core';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { RunningProgram } from './running-program.js';

it('kills a process group when the process that started it is killed [needs a POSIX shell]', async () => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connected = once(server, 'connection');
  const client = `require('net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1')`;
  const { code } = transformFileSync(join(import.meta.dirname, 'process-group.ts'), { swcrc: false });
  const script = `${code}; spawnGroup('sh', ['-c', '"$0" -e "$1" & wait', process.execPath, "${client}"], {}); console.log('started');`;
  const parent = new RunningProgram(process.execPath, ['--input-type=module', '-e', script]);
  await parent.printed('started');
  const [socket] = (await connected) as [Socket];
  const closed = once(socket.resume(), 'close');

  await parent.end('SIGKILL');

  await expect(closed).resolves.toBeDefined();
  server.close();
});
