/** The certificate and token of a proxy, and the kubeconfig that has them. They last for one run. */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { type CertificateAndKey, makeCertificate } from '../../../gateway/access/certificate.js';

const DAY_MS = 86_400_000;

function issue(use: 'ca' | 'server', issuer?: CertificateAndKey): CertificateAndKey {
  const validity = { notBeforeMs: Date.now() - DAY_MS, notAfterMs: Date.now() + 365 * DAY_MS };
  const names = use === 'server' && { addresses: ['127.0.0.1'] };
  return makeCertificate(
    { commonName: `troupe-proxy-${use}`, use, serial: randomBytes(16), ...validity, ...names },
    issuer,
  );
}

export class ProxyIdentity {
  readonly #ca = issue('ca');
  readonly #token = randomBytes(32).toString('hex');
  readonly server = issue('server', this.#ca);

  isOwnToken(authorization: string | undefined): boolean {
    const [given, own] = [Buffer.from(authorization ?? ''), Buffer.from(`Bearer ${this.#token}`)];
    return given.length === own.length && timingSafeEqual(given, own);
  }

  writeKubeconfig(file: string, server: string): void {
    const name = 'troupe';
    const authority = Buffer.from(this.#ca.certificatePem).toString('base64');
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': name,
      clusters: [{ name, cluster: { server, 'certificate-authority-data': authority } }],
      users: [{ name, user: { token: this.#token } }],
      contexts: [{ name, context: { cluster: name, user: name, namespace: 'default' } }],
    };
    writeFileSync(file, JSON.stringify(config, undefined, 2), { mode: 0o600 });
  }
}
