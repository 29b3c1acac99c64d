/**
 * Obtains a client certificate in the standard way: creates a CertificateSigningRequest and approves it as the
 * administrator.
 */
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { Pending, waitFor } from '../../../client/wait-for.js';
import type { CertificateAndKey } from '../../../gateway/access/certificate.js';
import { makeSigningRequest } from '../../../gateway/access/signing-request.js';
import { BACKDATED_MS } from '../../../schemas/kinds/access/user-registry.js';
import { CLIENT_SIGNER } from '../../../schemas/kinds/access/signer-checks.js';
import type { ClusterClient } from '../../../client/cluster-client.js';
import type { ApiObject } from '../../../client/session.js';

const REQUESTS = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
const SIGNED_WITHIN_MS = 30_000;
const POLL_INTERVAL_MS = 100;

export interface CertificateSpec {
  readonly name: string;
  readonly groups: readonly string[];
  readonly days: number;
}

export interface IssuedCertificate extends CertificateAndKey {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** Throws the server's error, or a one-line Error if signing fails or times out. */
export async function issueCertificate(
  client: ClusterClient,
  { name, groups, days }: CertificateSpec,
): Promise<IssuedCertificate> {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const request = makeSigningRequest({ commonName: name, organizations: groups }, privateKey);
  const spec = {
    request: Buffer.from(request).toString('base64'),
    signerName: CLIENT_SIGNER,
    usages: ['digital signature', 'client auth'],
    expirationSeconds: days * 86_400,
  };
  const csr = await client.json<ApiObject>('POST', REQUESTS, {
    body: { metadata: { generateName: 'troupe-user-' }, spec },
  });
  const csrPath = `${REQUESTS}/${csr.metadata.name}`;
  const message = 'Approved by `troupe user add`.';
  const conditions = [{ type: 'Approved', status: 'True', reason: 'TroupeUserAdd', message }];
  const approval = { body: { status: { conditions } }, contentType: 'application/merge-patch+json' };
  await client.json('PATCH', `${csrPath}/approval`, approval);
  const certificatePem = await waitForCertificate(client, csrPath);
  const { validFrom, validTo } = new X509Certificate(certificatePem);
  return {
    certificatePem,
    keyPem: privateKey.export({ type: 'sec1', format: 'pem' }).toString(),
    sinceMs: Date.parse(validFrom) + BACKDATED_MS,
    untilMs: Date.parse(validTo),
  };
}

async function waitForCertificate(client: ClusterClient, csrPath: string): Promise<string> {
  const timeoutMessage = (): string =>
    `the certificate was not signed within ${SIGNED_WITHIN_MS / 1000} s: check that a host is running, and see \`kubectl describe csr ${csrPath.slice(REQUESTS.length + 1)}\``;
  return waitFor({ deadlineMs: SIGNED_WITHIN_MS, intervalMs: POLL_INTERVAL_MS, timeoutMessage }, async () => {
    const { status = {} } = await client.get<ApiObject>(csrPath);
    if (status.certificate) return Buffer.from(status.certificate, 'base64').toString();
    const failed = status.conditions?.find(({ type }: { type: string }) => type === 'Failed');
    if (failed) throw new Error(`the cluster failed to sign the certificate: ${failed.message}`);
    return new Pending();
  });
}
