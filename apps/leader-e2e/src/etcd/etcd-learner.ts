import { request } from 'undici/index.js';
import { freePort } from '@quorumkit/leader/testing';
import { startEtcdMember, type TestServer } from '@toystore/harness';

interface AddedMember {
  readonly members: readonly { readonly name?: string; readonly peerURLs: readonly string[] }[];
}

/**
 * Adds a learner to the server's cluster. A learner replicates the data, but neither votes nor serves key-value
 * requests.
 */
export async function startEtcdLearner({ url }: Pick<TestServer, 'url'>): Promise<TestServer> {
  const learner = { name: 'learner', port: await freePort(), peer: `http://127.0.0.1:${await freePort()}` };
  const { body } = await request(`${url.replace(/^etcd:/, 'http:')}/v3/cluster/member/add`, {
    method: 'POST',
    body: JSON.stringify({ peerURLs: [learner.peer], isLearner: true }),
  });
  const { members } = (await body.json()) as AddedMember;
  const cluster = members.map(({ name = learner.name, peerURLs }) => `${name}=${peerURLs.join()}`).join();
  return startEtcdMember(learner, cluster, ['--initial-cluster-state', 'existing']);
}
