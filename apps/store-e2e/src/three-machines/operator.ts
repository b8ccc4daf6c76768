import type { ChildProcess } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { parseEnv } from 'node:util';
import { addressOf, type Deployment } from './deployment.js';
import { Manual } from './manual.js';

const program = `
  import { UndiciTransport } from '@toystore/contracts';
  import { HmacAuthenticator } from '@toystore/service';
  const signer = new HmacAuthenticator({ self: 'lab', secret: process.env.CLUSTER_SECRET });
  process.on('message', async ({ id, baseUrl, receiver, ...call }) => {
    const transport = new UndiciTransport({ baseUrl, receiver, sign: (call) => signer.sign(call) });
    const headers = call.body ? { 'content-type': 'application/json' } : {};
    const { status, body } = await transport.request({ ...call, headers, deadlineMs: 15_000 }).catch((body) => ({ body }));
    if (process.connected) process.send({ id, status, text: String(body) });
    await transport.close();
  });
`;

/** Makes signed calls to the members of a deployment, from the namespace that connects its machines. */
export class Operator {
  private readonly child: ChildProcess;
  private readonly responses = new EventEmitter();
  private calls = 0;

  constructor(store: Deployment) {
    const env = parseEnv(new Manual().file('store.env')) as NodeJS.ProcessEnv;
    this.child = store.spawn(undefined, [process.execPath, '--input-type=module', '--eval', program], env);
    this.child.on('message', (response: { id: string }) => this.responses.emit(response.id, response));
  }

  /** Resolves to the body of a successful response, and otherwise rejects. */
  async call<Body>(member: string, method: string, path: string, body?: object): Promise<Body> {
    const id = String(++this.calls);
    const baseUrl = `http://${addressOf(Number(member.at(-1)))}:${member.startsWith('order') ? 8091 : 8082}`;
    this.child.send({ id, baseUrl, receiver: member, method, path, body: body && JSON.stringify(body) });
    const [{ status, text }] = (await once(this.responses, id)) as [{ status?: number; text: string }];
    if (status !== 200) throw new Error(`${method} ${path} failed on ${member}: ${text}`);
    return JSON.parse(text) as Body;
  }

  stop(): void {
    this.child.kill();
  }
}
