import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The paths of the PEM files of a certificate and its private key. */
export interface TestCertificate {
  readonly certFile: string;
  readonly keyFile: string;
}

/** A private certificate authority for tests. It issues server and client certificates for 127.0.0.1. */
export class TestAuthority {
  readonly caFile: string;
  private readonly caKeyFile: string;

  constructor(
    private readonly folder: string,
    private readonly name = 'authority',
  ) {
    const { certFile, keyFile } = this.filesOf(name);
    [this.caFile, this.caKeyFile] = [certFile, keyFile];
    const files = ['-keyout', keyFile, '-out', certFile];
    openssl(['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', `/CN=${name}`, ...files]);
  }

  sign(name: string, subject = `/CN=${name}`): TestCertificate {
    const { certFile, keyFile } = this.filesOf(`${this.name}-${name}`);
    const [request, extensions] = [`${certFile}.request`, `${certFile}.extensions`];
    writeFileSync(extensions, 'subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n');
    openssl(['req', '-newkey', 'rsa:2048', '-nodes', '-subj', subject, '-keyout', keyFile, '-out', request]);
    const signer = ['-CA', this.caFile, '-CAkey', this.caKeyFile, '-CAcreateserial'];
    openssl(['x509', '-req', '-in', request, ...signer, '-days', '2', '-extfile', extensions, '-out', certFile]);
    return { certFile, keyFile };
  }

  private filesOf(name: string): TestCertificate {
    return { certFile: join(this.folder, `${name}.pem`), keyFile: join(this.folder, `${name}.key`) };
  }
}

function openssl(args: readonly string[]): void {
  execFileSync('openssl', args, { stdio: 'pipe' });
}
