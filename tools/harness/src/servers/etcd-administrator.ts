import type { TestAuthority } from './certificates.js';
import type { TestServer } from './test-server.js';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Manages the users of a test etcd server. Each user's initial password is the username. */
export class EtcdAdministrator {
  private readonly origin: string;

  constructor(private readonly server: TestServer) {
    this.origin = server.url.replace(/^etcd:/, 'http:');
  }

  /**
   * Restarts the server with a certificate from `authority`, and returns its new address. Call this method last,
   * because the server accepts only TLS afterwards. With `wantsCertificates`, the server also requires client
   * certificates.
   */
  async secure(authority: TestAuthority, { wantsCertificates = false } = {}): Promise<string> {
    const { certFile, keyFile } = authority.sign('server');
    const url = this.origin.replace('http:', 'https:');
    await this.server.restart([
      ...['--listen-client-urls', url, '--advertise-client-urls', url, '--cert-file', certFile, '--key-file', keyFile],
      ...(wantsCertificates ? ['--client-cert-auth', '--trusted-ca-file', authority.caFile] : []),
    ]);
    return url.replace('https:', 'etcds:');
  }

  /** Enables authentication, and creates the user `app`, which may read and write only the keys under `quorumkit/`. */
  async enable(): Promise<void> {
    await this.call('auth/user/add', { name: 'root', password: 'root' });
    await this.call('auth/role/add', { name: 'root' });
    await this.call('auth/user/grant', { user: 'root', role: 'root' });
    await this.call('auth/user/add', { name: 'app', password: 'app' });
    await this.call('auth/role/add', { name: 'jobs' });
    const range = { key: base64('quorumkit/'), range_end: base64('quorumkit0') };
    await this.call('auth/role/grant', { name: 'jobs', perm: { permType: 'READWRITE', ...range } });
    await this.call('auth/user/grant', { user: 'app', role: 'jobs' });
    await this.call('auth/enable', {});
  }

  async disable(): Promise<void> {
    await this.asRoot('auth/disable', {});
  }

  async enableAgain(): Promise<void> {
    await this.call('auth/enable', {});
  }

  async addUser(name: string): Promise<void> {
    await this.asRoot('auth/user/add', { name, password: name });
  }

  async changePassword(name: string, password: string): Promise<void> {
    await this.asRoot('auth/user/changepw', { name, password });
  }

  /** Discards all but the latest revision of each key. It works only while authentication is disabled. */
  async compact(): Promise<void> {
    const { header } = await this.call<{ readonly header: { readonly revision: string } }>('kv/range', { key: 'AA==' });
    await this.call('kv/compaction', { revision: header.revision, physical: true });
  }

  private async asRoot(path: string, body: object): Promise<void> {
    const { token } = await this.call<{ readonly token: string }>('auth/authenticate', {
      name: 'root',
      password: 'root',
    });
    await this.call(path, body, { authorization: token });
  }

  private async call<Answer>(path: string, body: object, headers: Record<string, string> = {}): Promise<Answer> {
    const response = await fetch(`${this.origin}/v3/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
    const text = await response.text();
    if (response.status !== 200) throw new Error(`${path} returned ${response.status}: ${text}`);
    return JSON.parse(text) as Answer;
  }
}
