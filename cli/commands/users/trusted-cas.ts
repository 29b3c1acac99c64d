/** Identifies the CAs that the cluster trusts. A renewed CA keeps its key, and a rotated one gets another. */
import { hash, X509Certificate } from 'node:crypto';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { certificatesIn } from '../../../schemas/custom/ca-bundle.js';

const PUBLISHED = '/api/v1/namespaces/kube-system/configmaps/kube-root-ca.crt';

export const keyIdOf = ({ publicKey }: X509Certificate): string =>
  hash('sha256', publicKey.export({ type: 'spki', format: 'der' })).slice(0, 16);

/** Returns none if the server does not show them. */
export async function readTrustedCas(client: ClusterClient): Promise<X509Certificate[]> {
  const published = await client.get<{ data?: Record<string, string> }>(PUBLISHED).catch((error: unknown) => {
    if (!(error instanceof ServerError)) throw error;
  });
  return certificatesIn(published?.data?.['ca.crt'] ?? '').map((pem) => new X509Certificate(pem));
}

export function findIssuerId(certificatePem: string, cas: readonly X509Certificate[]): string | undefined {
  const certificate = new X509Certificate(certificatePem);
  const issuer = cas.find(({ publicKey }) => certificate.verify(publicKey));
  return issuer && keyIdOf(issuer);
}
